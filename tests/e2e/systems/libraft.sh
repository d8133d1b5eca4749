#!/usr/bin/env bash
# libraft.sh REJOIN: canonical/raft elects, copies and answers without faults, and with them once the host
# makes up for its known mistakes; each schedule in found/ still shows the mistake that it was saved for.
# Status 77, skipped, where the library is not installed, or is another version than those are of.
set -uo pipefail
rejoin=$(realpath "$1")
cd "$(dirname "$0")/../../.." || exit 1
readonly FOLDER=scenarios/systems/libraft
readonly BUILT=$(dirname "$rejoin")/systems
readonly MENDED=(--set 'cluster.system.settings.mends="last-index, no-leader, old-terms"')

[ -f "$BUILT/libraft.so" ] ||
  { echo 'skipped: canonical/raft is not installed (Debian: libraft-dev)'; exit 77; }
status=0
expect() { # STATUS WHAT COMMAND...
  local wanted=$1 what=$2 output found
  shift 2
  output=$("$@" --set "cluster.system.folder=$BUILT" 2>&1)
  found=$?
  [ $found -eq "$wanted" ] && return
  printf '%s: exit status %d, not %d\n%s\n' "$what" $found "$wanted" "$output"
  status=1
}

expect 0 'no fault' "$rejoin" run $FOLDER/libraft.yaml --set nemesis=none
saved=$(mktemp -d) || exit 1
trap 'rm -rf "$saved"' EXIT
expect 0 'faults' "$rejoin" fuzz $FOLDER/libraft.yaml "${MENDED[@]}" --seeds 1..20 -j 2 --save-dir "$saved"

version=$(pkg-config --modversion raft 2>/dev/null)
[ "$version" = 0.15.0 ] || [ $status -ne 0 ] ||
  { echo "skipped: the saved schedules are for 0.15.0, and this is ${version:-unknown}"; exit 77; }
for file in $FOLDER/found/*.yaml; do
  expect 1 "$file" "$rejoin" run "$file" --bisect
  expect 0 "$file, made up for" "$rejoin" run "$file" --bisect "${MENDED[@]}"
done
exit $status
