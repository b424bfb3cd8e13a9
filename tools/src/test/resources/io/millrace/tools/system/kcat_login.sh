# Sends a record over TLS with SCRAM, reads it and prints it.
set -e
set -- -b "$1" -X security.protocol=SASL_SSL -X "ssl.ca.location=$2" \
  -X sasl.mechanism=SCRAM-SHA-256 -X "sasl.username=$3" -X "sasl.password=$4" -t "$5"
echo hello | kcat "$@" -P
exec kcat "$@" -C -c 1 -f 'read %s\n'
