#!/usr/bin/env bash
# programs.sh REJOIN: checks the table of programs in sim/manual/reference/programs.md. The file of
# each row runs as expected, twice in the same way, and judges what the row says; and each file
# has a row. A row whose program is not available is skipped. See rig.sh for seeds and skips.
set -uo pipefail
rejoin=$(realpath "$1")
here=$(realpath "$(dirname "$0")")
. "$here/rig.sh"
work=$(mktemp -d) || exit 1
trap 'rm -rf "$work"' EXIT
need_tracing
cp -r "$here/../../../scenarios/real/." "$work"
cd "$work/programs" || exit 1

tried=0
failed=0
fail() { # WHAT [FILE]
  echo "$1"
  [ $# -eq 1 ] || cat "$2"
  failed=1
}

# check NAME PACKAGES SHOWN: the last thing that its row says yes to is SHOWN.
check() {
  local name=$1 from=$2 level build needs run seed more=()
  [ -f "$name.yaml" ] || { fail "$name: there is no programs/$name.yaml"; return; }
  level=$(sed -n 's/^extends: \(.*\)\.yaml$/\1/p' "$name.yaml")
  [ "$level" = "$3" ] || fail "$name: its row says '$3', and its file judges '$level'"
  build=$(sed -n 's/^# Build: //p' "$name.yaml")
  needs=${build:-$(sed -n 's/^    program: "//p' "$name.yaml")}
  # shellcheck disable=SC2086
  if [ -n "$from" ]; then
    bring $from || { echo "skipped: programs/$name.yaml: $unavailable"; return; }
    more=(--set "cluster.system.environment=$(guests_find)")
  elif ! command -v "${needs%% *}" > /dev/null; then
    echo "skipped: programs/$name.yaml: ${needs%% *} is not installed"
    return
  fi
  if grep -q python3 "$name.yaml" && ! command -v python3 > /dev/null; then
    echo "skipped: programs/$name.yaml: python3 is not installed"
    return
  fi
  tried=1
  [ -z "$build" ] || eval "$build" || { fail "$name: not built"; return; }
  for seed in "${seeds[@]}"; do
    for run in first second; do
      run_seed "$seed" "$name.yaml" "${more[@]}" > "$work/$run.txt" 2>&1 ||
        { fail "$name: not as expected" "$work/$run.txt"; continue 2; }
    done
    same_digest "$work/first.txt" "$work/second.txt" || fail "$name: two runs differ"
    head -n 1 "$work/first.txt"
  done
}

# Each row as `NAME;PACKAGES;yes yes`.
rows=$(sed -nE 's/^\| \[[^]]*\]\([a-z.\/]*\/programs\/([a-z]+)\.yaml\) (.*)$/\1;\2/p' \
  "$here/../../../sim/manual/reference/programs.md")
for file in *.yaml; do
  name=${file%.yaml}
  [[ $name =~ ^(answers|keeps|copies)$ ]] || grep -q "^$name;" <<< "$rows" ||
    fail "$name: programs.md has no row for it"
done
while IFS=';' read -r name row; do
  levels=(none answers keeps copies)
  check "$name" "$(grep -o '`[^`]*`' <<< "$row" | tr -d '`' | xargs)" \
    "${levels[$(grep -o '| yes ' <<< "$row" | wc -l)]}"
done <<< "$rows"
[ $tried = 1 ] || [ $failed = 1 ] || skip 'none of the programs is available'
exit $failed
