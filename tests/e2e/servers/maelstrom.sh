#!/usr/bin/env bash
# maelstrom.sh REJOIN: searches find the planted mistakes of the Maelstrom nodes in scenarios/maelstrom,
# and each fails again, twice in the same way. See rig.sh for seeds and skips.
set -uo pipefail
rejoin=$(realpath "$1")
source=$(realpath "$(dirname "$0")/../../../scenarios/maelstrom")
. "$(dirname "$0")/rig.sh"
work=$(mktemp -d) || exit 1
trap 'rm -rf "$work"' EXIT

fail() { # WHAT FILE
  echo "$1"
  cat "$2"
  exit 1
}

# found FOLDER WORKLOAD INVARIANT NODE: the search stops at its first failure, so a large range costs
# nothing.
found() {
  local folder=$1 workload=$2 invariant=$3 node=$4 seed again
  cd "$work/$folder" || exit 1
  for seed in "${seeds[@]}"; do
    rm -rf results
    "$rejoin" fuzz --maelstrom "$node" --workload "$workload" --seeds "$(search_range "$seed" 100)" \
      -j 1 --max-failures 1 --no-shrink > found.txt 2>&1
    [ $? -eq 1 ] || fail "$folder: the search found nothing" found.txt
    again=$(grep -o -m 1 'rejoin run .*schedule.yaml' found.txt) ||
      fail "$folder: nothing was saved" found.txt
    for run in first second; do
      "$rejoin" ${again#rejoin } > "$work/$run.txt" 2>&1
      [ $? -eq 1 ] || fail "$folder: what was saved does not fail again" "$work/$run.txt"
    done
    same_digest "$work/first.txt" "$work/second.txt" ||
      fail "$folder: two runs of what was saved differ" "$work/first.txt"
    grep -q "violated $invariant" "$work/first.txt" ||
      fail "$folder: another failure than planted" "$work/first.txt"
    sed -n 's|^FAIL|found in|p' found.txt | tail -n 1
  done
}

need_tracing
cp -r "$source"/*-* "$work"
cd "$work" || exit 1
# A node that greets and then says nothing has not echoed.
cat > silent.sh <<'END'
read -r line
echo "$line" | sed -E 's/.*"msg_id":([0-9]+).*"dest":("[^"]*").*"src":("[^"]*").*/{"src":\2,"dest":\3,"body":{"type":"init_ok","in_reply_to":\1}}/'
cat > /dev/null
END
for seed in "${seeds[@]}"; do
  run_seed "$seed" --maelstrom 'sh silent.sh' --workload echo > silent.txt 2>&1
  [ $? -eq 1 ] && ! grep -q 'violated programs-behave' silent.txt || fail 'silence is an echo' silent.txt
done
if command -v python3 > /dev/null; then
  found broadcast-python broadcast sets-keep-elements 'python3 node.py'
else
  echo 'skipped: broadcast-python: python3 is not installed'
fi
if command -v go > /dev/null; then
  (cd "$work/kv-go" && CGO_ENABLED=0 go build -o node .) || exit 1
  found kv-go lin-kv linearizable ./node
else
  echo 'skipped: kv-go: go is not installed'
fi
if command -v javac > /dev/null; then
  (cd "$work/counter-java" && javac Counter.java) || exit 1
  found counter-java g-counter counters-add-up 'java Counter'
else
  echo 'skipped: counter-java: javac is not installed'
fi
