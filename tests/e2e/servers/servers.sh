#!/usr/bin/env bash
# servers.sh REJOIN SYSTEM: the server of scenarios/real/SYSTEM, as Debian ships it, does what its files
# expect, and the same from another folder. See rig.sh for seeds and skips.
set -uo pipefail
shopt -s extglob
rejoin=$(realpath "$1")
system=$2
source=$(realpath "$(dirname "$0")/../../../scenarios/real")/$system
. "$(dirname "$0")/rig.sh"
work=$(mktemp -d) || exit 1
trap 'rm -rf "$work"' EXIT
need_tracing

cd "$source" || exit 1
program='' package='' files=(*.yaml)
case $system in
  etcd) program=etcd package=etcd-server ;;
  redis) program=redis-server package=redis-server ;;
  nats) program=nats-server package=nats-server ;;
  # Unpacked, these do not find their libraries. All their files would take minutes: table.py runs them.
  zookeeper)
    [ -e /usr/share/java/zookeeper.jar ] || skip 'zookeeper is not installed'
    files=(all-power.yaml all-power-no-sync.yaml)
    ;;
  rabbitmq)
    [ -e /usr/lib/rabbitmq/bin/rabbitmq-server ] || skip 'rabbitmq-server is not installed'
    files=(killed-quorum.yaml)
    ;;
esac
[ "$system" = redis ] || [ -x /usr/bin/python3 ] || skip 'python3 is not installed'
environment=()
if [ -n "$package" ] && ! PATH=$PATH:/usr/sbin command -v "$program" > /dev/null; then
  bring "$package" || skip "$unavailable"
  environment=(--set "cluster.system.environment=$(guests_find)")
fi
if [ "$system" = nats ] && [ ! -x newer/nats-server ]; then
  echo 'skipped: nats/*-always.yaml need the NATS that scenarios/real/nats/newer/build.sh builds'
  files=(!(*-always).yaml)
fi
cp -r "$source" "$work/elsewhere" || exit 1

# Some files have a second correct outcome, which a minority of seeds shows. Prints the invariants that
# break in it, and fails for a file that has only one.
other_outcome() { # FILE
  case $system/$1 in
    # A power failure can keep all of the unsynced writes.
    nats/all-power.yaml | redis/@(all-power|one-power|lists).yaml) echo '[]' ;;
    zookeeper/all-power-no-sync.yaml) echo '[]' ;;
    # NATS 2.9 can lose a message when its leader is cut off: see sim/manual/results/servers.md.
    nats/@(cut|general).yaml) echo '[linearizable]' ;;
    *) return 1 ;;
  esac
}

# Even if every second seed had the other outcome, 30 in a row would have a chance of 1e-9.
readonly ATTEMPTS=30

run_file() { # SEED FILE ARGUMENT...
  local options=("${environment[@]}")
  # `--set` replaces the file's own variables, so they are repeated.
  [ ${#options[@]} -eq 0 ] || options[1]+=$(sed -n 's/^    environment: / /p' "$2")
  ! grep -q newer/ "$2" || options=()
  run_seed "$@" "${options[@]}" 2>&1
}

# A run must be as the file expects. A run with exactly the other outcome is repeated with another seed.
check() { # SEED FILE
  local seed=$1 file=$2 attempt violates status
  for ((attempt = 1; attempt <= ATTEMPTS; attempt++, seed += 1000)); do
    run_file "$seed" "$file" > "$work/report.txt"
    status=$?
    if [ "$file" = "${files[0]}" ]; then
      (cd "$work/elsewhere" && run_file "$seed" "$file" > "$work/elsewhere.txt")
      same_digest "$work/report.txt" "$work/elsewhere.txt" || {
        echo "$file: a run from another folder differs"
        diff "$work/report.txt" "$work/elsewhere.txt"
        return 1
      }
    fi
    [ $status -ne 0 ] || { head -n 1 "$work/report.txt"; return; }
    if ! violates=$(other_outcome "$file") ||
      ! run_file "$seed" "$file" --set "expect.violates=$violates" > /dev/null; then
      cat "$work/report.txt"
      return 1
    fi
    echo "$file: this run had the other outcome, violates: $violates; trying another seed"
  done
  echo "$file: none of $ATTEMPTS seeds was as expected"
  return 1
}

failed=0
for seed in "${seeds[@]}"; do
  for file in "${files[@]}"; do
    check "$seed" "$file" || failed=1
  done
done
# The preset must agree with the server.
if [ "$system" = redis ]; then
  GUEST_ENVIRONMENT=$(guests_find) python3 -B "$source/../../../tests/e2e/servers/redis_agrees.py" "$rejoin" ||
    failed=1
fi
exit $failed
