# shellcheck shell=bash
# Builds the latest release for RollingUpgradeIT. A shallow clone does not have it, and skips that test.
release=42c2daba
if git cat-file -e "$release^{commit}" 2>/dev/null; then
  release_dir=$(mktemp -d)
  git archive "$release" | tar -x -C "$release_dir"
  (cd "$release_dir" && mvn -q -T 2 -Dquickly -DskipTests -pl tools -am package)
  maven_options+=("-Dmillrace.release-lib=$release_dir/tools/target/dist/lib")
fi
