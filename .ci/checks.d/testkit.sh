# shellcheck shell=bash
source .ci/select.sh
if runs testkit; then
  extensions/testkit/compatibility/run
else
  extensions/testkit/compatibility/run --short
fi
