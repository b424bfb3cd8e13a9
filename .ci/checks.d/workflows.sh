# shellcheck shell=bash
# Lints the workflows, and checks that the chart and the docs have the version of the poms.
actionlint=$(command -v actionlint) || {
  prefix=$(mktemp -d)/actionlint
  micromamba create -q -y -p "$prefix" -c conda-forge actionlint=1.7.12
  actionlint=$prefix/bin/actionlint
}
"$actionlint" .github/workflows/*.yml
shellcheck tools/src/build/commit

before=$(git diff)
deploy/set-version "$(sed -n 's:^  <version>\(.*\)</version>$:\1:p' pom.xml)"
[ "$(git diff)" = "$before" ] || { git diff && echo 'These versions differ from that of pom.xml. Use deploy/set-version.' && exit 1; }
