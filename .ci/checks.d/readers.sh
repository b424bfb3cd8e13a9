# shellcheck shell=bash
# Lints the programs of ReadersIT and of the soak.
npm --prefix "$MILLRACE_READERS" run check
cd system-tests/readers || exit
ruff check --no-cache
ruff format --no-cache --check
mypy --cache-dir=/dev/null read.py
for program in *.go; do
  /usr/bin/gofmt "$program" | diff "$program" -
  GO111MODULE=off GOPATH=/usr/share/gocode GOCACHE=$MILLRACE_READERS/go-cache /usr/bin/go vet "$program"
done
