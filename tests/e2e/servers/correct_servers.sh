#!/usr/bin/env bash
# correct_servers.sh REJOIN: servers without a known bug pass the checkup and the seeds after it. These
# are the three example stores with the tests that `init` writes, etcd and Redis.
set -uo pipefail
rejoin=$(realpath "$1")
root=$(realpath "$(dirname "$0")/../../..")
. "$(dirname "$0")/rig.sh"
work=$(mktemp -d) || exit 1
trap 'rm -rf "$work"' EXIT
need_tracing

search() { # SYSTEM PROGRAM PACKAGE
  local environment=()
  if ! PATH=$PATH:/usr/sbin command -v "$2" > /dev/null; then
    bring "$3" || { echo "skipped: $unavailable"; return; }
    environment=(--set "cluster.system.environment=$(guests_find)")
  fi
  "$rejoin" fuzz "$root/scenarios/real/$1/general.yaml" --set incidents=standard "${environment[@]}" \
    --runs 20 -j 1 --no-shrink --save-dir "$work/$1"
}

failed=0
python3 -B "$root/bench/services.py" "$rejoin" '\.none$' || failed=1
search etcd etcd etcd-server || failed=1
search redis redis-server redis-server || failed=1
exit $failed
