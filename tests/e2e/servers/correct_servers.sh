#!/usr/bin/env bash
# correct_servers.sh REJOIN SEEDS etcd|redis...: servers without a known bug pass the checkup, and so
# many seeds after it. checkup.py has the example stores.
set -uo pipefail
rejoin=$(realpath "$1")
runs=$2
shift 2
root=$(realpath "$(dirname "$0")/../../..")
. "$(dirname "$0")/rig.sh"
work=$(mktemp -d) || exit 1
trap 'rm -rf "$work"' EXIT
need_tracing

failed=0 tested=0
for system in "$@"; do
  program=$system environment=()
  [ "$system" != redis ] || program=redis-server
  if ! PATH=$PATH:/usr/sbin command -v "$program" > /dev/null; then
    bring "$system-server" || { echo "skipped: $unavailable" && continue; }
    environment=(--set "cluster.system.environment=$(guests_find)")
  fi
  tested=1
  "$rejoin" fuzz "$root/scenarios/real/$system/general.yaml" --set incidents=standard "${environment[@]}" \
    --runs "$runs" -j 1 --no-shrink --save-dir "$work/$system" || failed=1
done
[ $tested -eq 1 ] || exit 77
exit $failed
