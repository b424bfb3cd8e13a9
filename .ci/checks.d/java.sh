# shellcheck shell=bash
.ci/lint "${MILLRACE_BASE:---all}"
