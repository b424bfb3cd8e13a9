#!/usr/bin/env bash
# await-safe-stop.sh URL SECONDS: delays the stop of a pod while the cluster cannot do without it.
set -euo pipefail

# An uninstall deletes the release's Service. Kubernetes' own Service tells that apart from a failure of DNS.
service_is_gone() {
  [ -n "${POD_DOMAIN:-}" ] && ! getent hosts "${POD_DOMAIN/-nodes./.}" && getent hosts "kubernetes.default.${POD_DOMAIN#*.*.}"
} >/dev/null
misses=0

# A node whose port is closed is of no use to the cluster, so it may stop. One that answers slowly may not.
port_closed=7
until curl --silent --fail-with-body --noproxy '*' --max-time 10 --output /tmp/safe-to-stop "$1" || (($? == port_closed)); do
  if ! service_is_gone; then
    misses=0
  elif ((++misses == 3)); then
    exit 0
  fi
  if ((SECONDS >= $2)); then
    echo "Stopping after $2 s, although it is not safe: $(cat /tmp/safe-to-stop)" >&2
    exit 1
  fi
  sleep 1
done
