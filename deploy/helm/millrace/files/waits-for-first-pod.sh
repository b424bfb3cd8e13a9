#!/usr/bin/env bash
# Succeeds if this pod runs, but its cluster has never formed and pod 0 is not running. The pod then counts as ready.
#
# An update replaces pods from the last to the first, and waits for each to be ready. A new cluster needs all its voters. So without
# this exception, no update could repair an installation whose pods did not start, for example because of a wrong image tag.
set -euo pipefail

answers() { curl --silent --fail --noproxy '*' --max-time 1 --output /dev/null "http://$1:8092/health/$2"; }
name=${POD_NAME%-*}

if [ "$POD_NAME" = "$name-0" ] || grep -qs '^cluster\.id=' "$VOLUME/node/meta.properties"; then
  exit 1
fi
if ! answers localhost live || answers "$name-0.$POD_DOMAIN" live; then
  exit 1
fi
# An empty volume does not prove that the cluster is new: this pod may have been added, or have lost its disk.
for ((voter = 1; voter < VOTERS; voter++)); do
  if answers "$name-$voter.$POD_DOMAIN" ready; then
    exit 1
  fi
done
