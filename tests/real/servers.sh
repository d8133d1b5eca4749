#!/usr/bin/env bash
# servers.sh REJOIN SYSTEM: the server of scenarios/real/SYSTEM, as Debian ships it, does what its files
# expect, and the same from another folder. Status 77, skipped, where it cannot be had, or no program
# may be traced.
set -uo pipefail
shopt -s extglob
rejoin=$(realpath "$1")
system=$2
source=$(realpath "$(dirname "$0")/../../scenarios/real")/$system
. "$(dirname "$0")/rig.sh"
work=$(mktemp -d) || exit 1
trap 'rm -rf "$work"' EXIT
need_tracing

cd "$source" || exit 1
case $system in
  etcd) bring etcd-server; program=etcd files=(*.yaml) ;;
  redis) bring redis-server; program=redis-server files=(*.yaml) ;;
  nats)
    bring nats-server
    program=nats-server files=(*.yaml)
    [ -x newer/nats-server ] || files=(!(*-always).yaml)
    ;;
  # Unpacked, these do not find their libraries. All their files would take minutes: table.py runs them.
  zookeeper) program=/usr/share/java/zookeeper.jar files=(all-power.yaml all-power-no-sync.yaml) ;;
  rabbitmq) program=/usr/lib/rabbitmq/bin/rabbitmq-server files=(all-power-at-first.yaml killed-quorum.yaml) ;;
esac
place=$(command -v $program || ls $program 2> /dev/null) || { echo "skipped: there is no $program"; exit 77; }
more=()
[[ $place != "$packages"/* ]] || more=(--set "cluster.system.environment=$(guests_find)")

failed=0
for file in "${files[@]}"; do
  own=("${more[@]}")
  ! grep -q newer/ "$file" || own=()
  # Whether an election is over by the file's last read is luck: see scenarios/real/nats/README.md.
  [ "$system/$file" != nats/general.yaml ] || own+=(--set timeline.look.at=300s)
  if "$rejoin" run "$file" "${own[@]}" > "$work/$file.txt" 2>&1; then
    head -n 1 "$work/$file.txt"
  else
    cat "$work/$file.txt"
    failed=1
  fi
done

cp -r "$source" "$work/elsewhere" && cd "$work/elsewhere" || exit 1
digest=$(grep -m 1 -oE 'digest +[0-9a-f]{32}' "$work/${files[0]}.txt") &&
  [[ $("$rejoin" run "${files[0]}" "${more[@]}") == *"$digest"* ]] ||
  { echo "${files[0]}: a run from another folder differs"; failed=1; }
exit $failed
