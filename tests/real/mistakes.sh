#!/usr/bin/env bash
# mistakes.sh REJOIN: searches find the planted mistakes of the servers in scenarios/real, and what they
# save of them fails again, twice in the same way. Status 77, skipped, where no server can be built, or
# no program may be traced.
set -uo pipefail
rejoin=$(realpath "$1")
source=$(realpath "$(dirname "$0")/../../scenarios/real")
. "$(dirname "$0")/rig.sh"
work=$(mktemp -d) || exit 1
trap 'rm -rf "$work"' EXIT

fail() { # WHAT FILE
  echo "$1"
  cat "$2"
  exit 1
}

# found NAME SEEDS MORE...: in a copy, so that nothing is written beside the sources.
found() {
  local name=$1 seeds=$2 saved
  shift 2
  cd "$work/$name" || exit 1
  "$rejoin" fuzz "$name.yaml" --seeds "$seeds" --max-failures 1 "$@" > found.txt 2>&1
  [ $? -eq 1 ] || fail "$name: the search found nothing" found.txt
  saved=$(find results -name shrunk.yaml -o -name schedule.yaml | sort | tail -1)
  [ -n "$saved" ] || fail "$name: nothing was saved" found.txt
  for run in first second; do
    "$rejoin" run "$saved" > $run.txt 2>&1
    [ $? -eq 1 ] || fail "$name: $saved does not fail again" $run.txt
  done
  [ "$(grep digest first.txt)" = "$(grep digest second.txt)" ] ||
    fail "$name: two runs of $saved differ" first.txt
  grep -m 1 'linearizable' first.txt
}

need_tracing

cp -r "$source/early-ack" "$source/lost-batch" "$work"
tried=0
if command -v go > /dev/null; then
  (cd "$work/early-ack" && CGO_ENABLED=0 go build -o store .) || exit 1
  found early-ack 1..10
  space=(enumerate two-writes.yaml --from writes --until writes --no-shrink)
  "$rejoin" "${space[@]}" > all.txt 2>&1
  grep -q '^  linearizable: ' all.txt || fail 'early-ack: no crash lost a write' all.txt
  "$rejoin" "${space[@]}" --set 'cluster.system.program=./store -file {data}/log -late=false' > all.txt 2>&1
  grep -q '^PASS' all.txt || fail 'early-ack: it does not pass without its mistake' all.txt
  tried=1
fi
if command -v javac > /dev/null; then
  (cd "$work/lost-batch" && javac Store.java) || exit 1
  found lost-batch 1..10 --no-shrink  # each start of Java takes a fifth of a second
  tried=1
fi
[ $tried = 1 ] || { echo 'skipped: neither Go nor Java is installed'; exit 77; }
