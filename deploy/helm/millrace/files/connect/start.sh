#!/usr/bin/env bash
# Starts a Connect worker. The arguments are passed on to it.
set -euo pipefail

{
  echo "bootstrap.servers=$BROKERS"
  echo "security.protocol=$PROTOCOL"
  [ "$PROTOCOL" = PLAINTEXT ] || echo ssl.truststore.location=/etc/millrace/tls/ca.crt
  if [ "$PROTOCOL" = SASL_SSL ]; then
    printf 'sasl.username=admin\nsasl.password='
    sed 's/[\\ ]/\\&/g; q' /etc/millrace/auth/password
  fi
} | install -m 600 /dev/stdin "$MILLRACE_CLIENT_CONFIG"

read -ra plugins <<<"${PLUGINS:-}"
if [ ${#plugins[@]} -gt 0 ]; then
  # Downloads are kept on the volume, so later starts need no network.
  echo '<settings><localRepository>/var/lib/kafka/data/maven</localRepository></settings>' >/tmp/settings.xml
  millrace connect install --maven-settings /tmp/settings.xml "${plugins[@]}"
fi

# After a first installation, the brokers are still starting.
until millrace broker list >/dev/null; do sleep 5; done
exec millrace connect start --host "$POD_NAME.$POD_DOMAIN" "$@"
