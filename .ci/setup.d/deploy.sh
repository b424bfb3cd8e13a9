# shellcheck shell=bash
deploy/tests/setup
