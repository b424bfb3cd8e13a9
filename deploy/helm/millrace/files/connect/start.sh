#!/usr/bin/env bash
# Starts a Connect worker. The arguments are passed on to it.
set -euo pipefail

# The ConfigMap has both scripts side by side, also for a pod of an older chart that restarts during an update.
bash "${0%/*}/write-client-settings.sh" "$BROKERS"

read -ra plugins <<<"${PLUGINS:-}"
if [ ${#plugins[@]} -gt 0 ]; then
  # Downloads are kept on the volume, so later starts need no network.
  echo '<settings><localRepository>/var/lib/kafka/data/maven</localRepository></settings>' >/tmp/settings.xml
  millrace connect install --maven-settings /tmp/settings.xml "${plugins[@]}"
fi

# After a first installation, the brokers are still starting.
until millrace broker list >/dev/null; do sleep 5; done
exec millrace connect start --host "$POD_NAME.$POD_DOMAIN" "$@"
