# shellcheck shell=bash
# Decides what a run may leave out. Changes are counted from the commit in last-pass, because a clone may lack the
# branch that it will be merged into. An old commit in that file costs time, but hides nothing.

# changed_since COMMIT PATHSPEC...: an error of Git counts as a change, and a test's move to another group does not.
changed_since() {
  local lines
  ! lines=$(git diff --unified=0 --binary --ignore-matching-lines='^ *@Tag\("[a-z-]*"\)$' "$1" -- "${@:2}") ||
    [ -n "$lines$(git ls-files --others --exclude-standard -- "${@:2}")" ]
}

# Whether a text is the full id of a commit in this history. A name such as HEAD would move, and hide changes.
is_earlier_commit() {
  [[ $1 =~ ^[0-9a-f]{40}$ ]] && git merge-base --is-ancestor "$1" HEAD 2>/dev/null
}

# Prints the latest commit that is known to have passed, or nothing if this history lacks it.
last_pass() {
  local commit
  commit=$(cat .ci/last-pass) || true
  if is_earlier_commit "$commit"; then
    echo "$commit"
  fi
}

# A path that matches no file, as after a rename, would leave its group out for good.
check_groups() {
  local path
  while read -r path; do
    if [ -z "$(git ls-files -- "$path")" ]; then
      echo "'$path' in .ci/groups matches no file. Correct it or remove it." >&2
      return 1
    fi
  done < <(awk '/^[a-z]/ { for (i = 2; i <= NF; i++) print $i }' .ci/groups)
}

# Prints the groups that are unchanged since a commit, except the one whose turn it is. The turn depends only on the
# history, so a second run of a commit runs the same tests.
groups_to_leave_out() {
  local groups group paths turn
  mapfile -t groups < <(awk '/^[a-z]/ && !seen[$1]++ { print $1 }' .ci/groups)
  # Another library or tool can break any test.
  ! changed_since "$1" pom.xml .mvn .ci/setup.d || return 0
  turn=$(($(git rev-list --count HEAD) % ${#groups[@]}))
  for group in "${groups[@]}"; do
    mapfile -t paths < <(
      awk -v group="$group" '$1 == group { for (i = 2; i <= NF; i++) print $i }' .ci/groups
      git -c core.quotePath=false grep --untracked -lF "@Tag(\"$group\")" -- '*IT.java' '*Test.java'
      git grep --untracked -lwF "runs $group" -- .ci/checks.d
    )
    [ "$group" = "${groups[turn]}" ] || changed_since "$1" "${paths[@]}" || echo "$group"
  done
}

# Whether this run includes the whole of a group.
runs() {
  [[ " ${MILLRACE_LEFT_OUT:-} " != *" $1 "* ]]
}
