#!/usr/bin/env bash
# write-client-settings.sh BROKERS: writes the settings with which commands in this container reach the cluster.
set -euo pipefail

umask 077
{
  echo "bootstrap.servers=$1"
  echo "security.protocol=$PROTOCOL"
  [ "$PROTOCOL" = PLAINTEXT ] || echo ssl.truststore.location=/etc/millrace/tls/ca.crt
  if [ "$PROTOCOL" = SASL_SSL ]; then
    printf 'sasl.mechanism=SCRAM-SHA-256\nsasl.username=admin\nsasl.password='
    sed 's/[\\ ]/\\&/g; q' "${MILLRACE_ADMIN_PASSWORD_FILE:-/etc/millrace/auth/password}"
  fi
} >"$MILLRACE_CLIENT_CONFIG"
