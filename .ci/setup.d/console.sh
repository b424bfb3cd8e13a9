# shellcheck shell=bash
# The browser for the tests of the console.
if ! command -v chromium >/dev/null || ! command -v chromedriver >/dev/null; then
  apt-get update -qq
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends chromium chromium-driver fonts-inter fonts-dejavu-core
fi
export MILLRACE_REQUIRE_BROWSER=1
