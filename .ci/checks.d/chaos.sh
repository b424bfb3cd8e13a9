# shellcheck shell=bash
# Lints the fault tests, and tests their checker and their disk.
shellcheck chaos/run
cd chaos || exit
ruff check --no-cache
ruff format --no-cache --check
mypy --cache-dir=/dev/null .
/usr/bin/python3 -B -m unittest
