# shellcheck shell=bash
extensions/testkit/compatibility/run
