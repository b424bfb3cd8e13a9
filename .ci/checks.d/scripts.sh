# shellcheck shell=bash
# Lints the scripts that no other check covers.
shellcheck bench/{run,limited-disk} .ci/{run,failures,lint,search,select.sh} simulation/reverts/run .ci/*.d/*.sh
ruff check --no-cache server/src/test/resources/releases
(cd bench && ruff check --no-cache && ruff format --no-cache --check && mypy --cache-dir=/dev/null network.py)
