# shellcheck shell=bash
# SeaweedFS, the S3 server that the tests of tiered storage start on loopback. Debian does not have it.
if [ -z "${MILLRACE_WEED:-}" ]; then
  seaweedfs=$(mktemp -d)/seaweedfs
  micromamba create -q -y -p "$seaweedfs" -c conda-forge seaweedfs=4.18
  export MILLRACE_WEED=$seaweedfs/bin/weed
fi
export AWS_EC2_METADATA_DISABLED=true
