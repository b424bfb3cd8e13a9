# shellcheck shell=bash
# Follows the README of the project that "millrace streams new" writes: build, test, run and reset.
source .ci/select.sh
export MILLRACE_NO_BUILD=1 MILLRACE_BOOTSTRAP_SERVER=localhost:${PORT:-9492} PATH=$PWD:$PATH
# These processes end before the optimizing compiler would pay off.
quick=(-XX:TieredStopAtLevel=1 -XX:+UseSerialGC)
export MAVEN_OPTS="${quick[*]} ${MAVEN_OPTS:-}" MILLRACE_JVM_OPTS=${quick[*]}
scratch=$(mktemp -d)
trap 'jobs -p | xargs -r kill || true; wait; rm -r "$scratch"' EXIT
cd "$scratch" || exit

if runs examples; then
  millrace quickstart --port "${MILLRACE_BOOTSTRAP_SERVER#*:}" &
fi
millrace streams new counter --package com.acme.counter -b "$MILLRACE_BOOTSTRAP_SERVER"
cd counter || exit
mvn -B -ntp -q -DfailIfNoTests -DargLine="${quick[*]}" package
[ -z "$(find target/lib -name 'millrace-*')" ]

runs examples || exit 0

# Runs the application until its output has this many records, and checks that the last record has the count 1.
count_once() {
  java "${quick[@]}" -jar target/counter.jar &
  local last
  last=$(timeout 120 millrace consume counter-output --from-beginning --isolation-level read_committed --max-messages "$1" | tail -n 1)
  millrace streams describe counter
  kill $!
  wait $! || [ $? = 143 ]
  [ "$last" = 1 ]
}
millrace topics create counter-input
millrace topics create counter-output
echo mill | millrace produce counter-input
count_once 1
millrace streams reset counter --execute
rm -r state
count_once 2
