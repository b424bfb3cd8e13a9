#!/usr/bin/env bash
# find-rack.sh LABEL: writes a label of the pod's Kubernetes node to /tmp/rack. The downward API has no labels of nodes.
set -euo pipefail

account=/etc/millrace/account
host=$KUBERNETES_SERVICE_HOST
[[ $host != *:* ]] || host=[$host]
node=$(echo "Authorization: Bearer $(cat $account/token)" |
  curl --silent --show-error --fail --retry 5 --max-time 30 --cacert $account/ca.crt --header @- \
    --header 'Accept: application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1' \
    "https://$host:$KUBERNETES_SERVICE_PORT/api/v1/nodes/$NODE_NAME")

if [[ ! $node =~ \""$1"\":\ ?\"([^\"]+)\" ]]; then
  echo "The Kubernetes node $NODE_NAME has no label $1. Add it, or change rack.nodeLabel." >&2
  exit 1
fi
echo "${BASH_REMATCH[1]}" >/tmp/rack
