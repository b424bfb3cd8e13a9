#!/usr/bin/env bash
# Starts the node with the settings that depend on the pod's ordinal.
set -euo pipefail

id=${POD_NAME##*-}
address=$POD_NAME.$POD_DOMAIN:9092
listeners=INTERNAL://:9092
advertised=INTERNAL://$address
roles=broker
if ((id < VOTERS)); then
  listeners+=,CONTROLLER://:9093
  roles+=,controller
fi
if [ -n "${EXTERNAL_HOST:-}" ]; then
  [[ $EXTERNAL_HOST != *:* ]] || EXTERNAL_HOST=[$EXTERNAL_HOST]
  port=9094
  [ -z "${FIRST_NODE_PORT:-}" ] || port=$((FIRST_NODE_PORT + id))
  listeners+=,EXTERNAL://:9094
  advertised+=,EXTERNAL://$EXTERNAL_HOST:$port
fi

# For commands that are run with kubectl exec.
{
  echo "bootstrap.servers=$address"
  echo "security.protocol=$PROTOCOL"
  [ "$PROTOCOL" = PLAINTEXT ] || echo ssl.truststore.location=/etc/millrace/tls/ca.crt
  if [ "$PROTOCOL" = SASL_SSL ]; then
    printf 'sasl.mechanism=SCRAM-SHA-256\nsasl.username=admin\nsasl.password='
    sed 's/[\\ ]/\\&/g; q' "$MILLRACE_ADMIN_PASSWORD_FILE"
  fi
} | install -m 600 /dev/stdin "$MILLRACE_CLIENT_CONFIG"

export MILLRACE_NODE_ID=$id MILLRACE_PROCESS_ROLES=$roles MILLRACE_LISTENERS=$listeners MILLRACE_ADVERTISED_LISTENERS=$advertised
exec millrace node start --from-env /etc/millrace/chart/node.properties
