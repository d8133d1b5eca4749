#!/usr/bin/env bash
# mistakes.sh REJOIN: searches find the planted mistakes of the servers in scenarios/real, and what they
# save of them fails again, twice in the same way. See rig.sh for seeds and skips.
set -uo pipefail
rejoin=$(realpath "$1")
source=$(realpath "$(dirname "$0")/../../../scenarios/real")
. "$(dirname "$0")/rig.sh"
work=$(mktemp -d) || exit 1
trap 'rm -rf "$work"' EXIT

fail() { # WHAT FILE
  echo "$1"
  cat "$2"
  exit 1
}

# found NAME SEED COUNT MORE...: in a copy, so that nothing is written beside the sources. The search
# stops at its first failure, so a large COUNT costs nothing.
found() {
  local name=$1 range saved
  range=$(search_range "$2" "$3")
  shift 3
  cd "$work/$name" || exit 1
  rm -rf results
  "$rejoin" fuzz "$name.yaml" --seeds "$range" -j 1 --max-failures 1 --reseeds 0 "$@" > found.txt 2>&1
  [ $? -eq 1 ] || fail "$name: the search found nothing" found.txt
  saved=$(find results -name shrunk.yaml -o -name schedule.yaml | sort | tail -1)
  [ -n "$saved" ] || fail "$name: nothing was saved" found.txt
  for run in first second; do
    "$rejoin" run "$saved" > "$work/$run.txt" 2>&1
    [ $? -eq 1 ] || fail "$name: $saved does not fail again" "$work/$run.txt"
  done
  same_digest "$work/first.txt" "$work/second.txt" ||
    fail "$name: two runs of $saved differ" "$work/first.txt"
  grep -q 'violated linearizable' "$work/first.txt" ||
    fail "$name: another failure than planted" "$work/first.txt"
  sed -n 's|^FAIL|found in|p' found.txt | tail -n 1
}

# Some crash loses a write of early-ack, and none does without its mistake. The seed decides how much
# unsynced data survives a crash, and with a few seeds all of it does. The search then takes another.
enumerated() { # SEED
  local seed=$(($1 > 0 ? $1 : 1)) attempt space
  for ((attempt = 1; attempt <= 30; attempt++, seed += 1000)); do
    space=(enumerate two-writes.yaml --from writes --until writes --no-shrink -j 1 --seed "$seed")
    "$rejoin" "${space[@]}" --set 'cluster.system.program=./store -file {data}/log -late=false' > all.txt 2>&1
    grep -q '^PASS' all.txt || fail 'early-ack: it does not pass without its mistake' all.txt
    "$rejoin" "${space[@]}" > all.txt 2>&1
    grep -q '^  linearizable: ' all.txt && return
    grep -q '^PASS' all.txt || fail 'early-ack: another failure than planted' all.txt
    echo "early-ack: no crash lost a write with seed $seed; trying another seed"
  done
  fail 'early-ack: no crash lost a write' all.txt
}

need_tracing
command -v go > /dev/null || command -v javac > /dev/null || skip 'neither go nor javac is installed'

cp -r "$source/early-ack" "$source/lost-batch" "$work"
if command -v go > /dev/null; then
  (cd "$work/early-ack" && CGO_ENABLED=0 go build -o store .) || exit 1
  for seed in "${seeds[@]}"; do
    found early-ack "$seed" 300
    enumerated "$seed"
  done
else
  echo 'skipped: early-ack: go is not installed'
fi
if command -v javac > /dev/null; then
  (cd "$work/lost-batch" && javac Store.java) || exit 1
  for seed in "${seeds[@]}"; do
    found lost-batch "$seed" 300 --no-shrink # each start of Java takes a fifth of a second
  done
else
  echo 'skipped: lost-batch: javac is not installed'
fi
