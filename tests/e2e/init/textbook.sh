#!/usr/bin/env bash
# textbook.sh REJOIN: the scenario that `rejoin init` writes passes a correct quorum store, and finds
# each of its textbook mistakes within 100 seeds.
set -euo pipefail
rejoin=$(realpath "$1")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
"$rejoin" init --lang python "$work/store" > /dev/null
cp "$(dirname "$0")/quorum_store.py" "$work/store/node.py"
cd "$work/store"

search() { # MISTAKE SEEDS EXPECTED
  "$rejoin" fuzz scenario.yaml --set "cluster.system.settings.mistake=$1" --runs "$2" -x --no-shrink \
    -v --save-dir "$1" > report.txt 2>&1 || true
  grep -E "$3" report.txt || { echo "$1: the report lacks $3"; cat report.txt; exit 1; }
}

search none 10 '^PASS'
for mistake in no-write-back no-sync no-majority no-tie-break; do
  search "$mistake" 100 '^  (Not linearizable|acknowledged-writes-survive): '
done
search waits-for-all 100 '^  majority-serves: '
