# shellcheck shell=bash
# Linters for the scripts in Python and bash. Debian has no ruff, so that comes from conda-forge.
if ! command -v shellcheck >/dev/null; then
  apt-get update -qq
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq shellcheck
fi
if ! command -v ruff >/dev/null || ! command -v mypy >/dev/null; then
  linters=$(mktemp -d)/linters
  micromamba create -q -y -p "$linters" -c conda-forge ruff=0.16.9 mypy=2.3.0
  export PATH=$PATH:$linters/bin
fi
