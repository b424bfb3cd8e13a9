# shellcheck shell=bash
# PostgreSQL, for the tests of connectors. Each test starts a server of its own.
if ! compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null; then
  apt-get update -qq
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends postgresql
fi
export MILLRACE_REQUIRE_POSTGRES=1
