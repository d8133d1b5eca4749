#!/usr/bin/env bash
# judge.sh LANGUAGE PROGRAM [BUILD]: does what `rejoin init` says, word for word, and finds the mistake in
# what it wrote. For C++ the library is installed from the folder BUILD first. Status 77, skipped, where
# what the language takes is missing. With SEARCH=no, two runs of failover.yaml take the place of the search.
set -euo pipefail
language=$1 program=$(realpath "$2") here=$(realpath "$(dirname "$0")")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

fail() { # MESSAGE...
  printf 'failed: %s\n' "$*" >&2
  exit 1
}

case $language in
  python) tool=python3 ;;
  rust) tool=cargo ;;
  typescript) tool=node ;;
  c) tool=make ;;
  c++) tool=g++ ;;
  *) tool=$language ;;
esac
command -v "$tool" >/dev/null || { printf 'skipped: there is no %s\n' "$tool"; exit 77; }

if [ "$language" = c++ ]; then
  cmake --install "$3" --component library --prefix "$work/installed" >"$work/log" || fail "$(tail "$work/log")"
fi
install -D "$program" "$work/installed/bin/rejoin"
export PATH="$work/installed/bin:$PATH"
cd "$work"
rejoin init --lang "$language" my-store | tee next

# Commands are indented by two, what they do by six.
sed -n '/^Try next/,$ s/^  \([^ ]\)/\1/p' next >commands
[ -s commands ] || fail 'it names no command'

if [ "${SEARCH:-}" = no ]; then
  runner=$(sed -n 's/ fuzz scenario.yaml .*//p' commands)
  [ -n "$runner" ] || fail 'it names no search'
  grep -v ' fuzz ' commands | bash -ex >built 2>&1 || fail "it does not build: $(tail -n 40 built)"
  cd my-store
  run=("$runner" run "$here/failover.yaml" --system scenario.yaml)
  "${run[@]}" --set timeline.last.at=6500ms --set timeline.last.read.via=node-2 >../early 2>&1 ||
    fail "it fails before node-1 returns: $(tail -n 40 ../early)"
  "${run[@]}" >../late 2>&1 && fail 'the mistake does not show'
  grep '^FAIL .*violated linearizable$' ../late || fail "it fails otherwise: $(tail -n 40 ../late)"
  exit
fi

status=0
bash -ex commands >found 2>&1 || status=$?
[ $status = 1 ] || fail "the search ended with $status, not 1: $(tail -n 40 found)"
seed=$(sed -n 's/^  seed  *\([0-9]*\).*/\1/p' found)
[ "${seed:-101}" -le 100 ] || fail "it took ${seed:-all} seeds: $(tail -n 40 found)"

again=$(sed -n 's/^  reproduce  *//p' found)
cd my-store
bash -c "$again" >../again 2>&1 && fail "\`$again\` does not fail: $(tail -n 40 ../again)"
grep -q 'violated .*linearizable' ../again || fail "\`$again\` fails otherwise: $(tail -n 40 ../again)"
head -n 5 ../again
