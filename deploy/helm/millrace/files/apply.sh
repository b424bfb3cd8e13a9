#!/usr/bin/env bash
# Runs "millrace apply" with these arguments as soon as all brokers are up, so that new topics are spread over them.
set -euo pipefail

bash "${0%/*}/write-client-settings.sh" "$BROKERS"
until (($(millrace broker list --json | grep -o '"fenced":false' | wc -l) >= REPLICAS)); do
  echo "Waiting for $REPLICAS brokers."
  sleep 5
done
exec millrace apply --timeout-ms 60000 "$@"
