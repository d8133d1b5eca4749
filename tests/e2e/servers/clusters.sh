#!/usr/bin/env bash
# clusters.sh REJOIN [--search] SYSTEM...: the examples of `rejoin init --system` survive a failover.
# With --search, 20 seeds also find the loss under the unsafe settings, and none under the safe ones.
# See rig.sh for seeds and skips.
set -uo pipefail
rejoin=$(realpath "$1")
shift
searches=false
[ "$1" != --search ] || { searches=true && shift; }
. "$(dirname "$0")/rig.sh"
work=$(mktemp -d) || exit 1
trap 'rm -rf "$work"' EXIT
need_tracing

# Adds the variables that find unpacked packages to cluster.yaml.
use_packages() { # PACKAGE...
  bring "$@" || return
  [ -z "$unpacked" ] || sed -i "s|^  system:\$|&\n    environment: \"$(guests_find)\"|" cluster.yaml
}

# Sets `unavailable` if it fails.
install() { # SYSTEM
  local tool path
  case $1 in
    patroni)
      unavailable='patroni is not installed'
      [ -x /usr/bin/patroni ] && use_packages postgresql-15 postgresql-client-15 etcd-server || return
      path=/usr/lib/postgresql/15/bin
      [ -x $path/psql ] || sed -i "s|$path|$unpacked&|" cluster.yaml
      [ -x $path/postgres ] || sed -i "s|$path|$unpacked&|" patroni.yml
      ;;
    redis-cluster) use_packages redis-server redis-tools ;;
    *)
      while read -r tool; do
        unavailable="$tool is not installed"
        command -v "$tool" > /dev/null || return
      done < <(sed -n '/^# Install: sudo/!s/^# Install: \([a-z]*\).*/\1/p' cluster.yaml)
      unavailable='its Go module needs Go 1.24'
      [ ! -e go.mod ] || go version | grep -qE 'go1\.(2[4-9]|[3-9][0-9])' || return
      sed -n '/^# Install: sudo/!s/^# Install: //p' cluster.yaml | bash -e > install.txt 2>&1 ||
        { cat install.txt && exit 1; }
      ;;
  esac
}

expect() { # STATUS PATTERN COMMAND...
  local status=$1 pattern=$2
  shift 2
  "$@" > report.txt 2>&1
  [ $? -eq "$status" ] && grep -m 1 -A 1 -E "$pattern" report.txt && return
  cat report.txt
  failed=1
}

failed=0 tested=0
for system in "$@"; do
  cd "$work" && "$rejoin" init --system "$system" > /dev/null && cd "$system" || exit 1
  install "$system" || { echo "skipped: $system: $unavailable" && continue; }
  tested=1
  for seed in "${seeds[@]}"; do expect 0 '^PASS' run_seed "$seed" failover.yaml; done
  if $searches; then
    search=(--seeds 1..20 --no-shrink --guide random)
    expect 1 '^FAIL' "$rejoin" fuzz unsafe.yaml "${search[@]}"
    [ ! -e safe.yaml ] || expect 0 '^PASS' "$rejoin" fuzz safe.yaml "${search[@]}"
  fi
  if [ "$system" = patroni ]; then
    expect 1 '^ +G2-item \(write skew\)' run_seed 0 write-skew.yaml --no-expect
    expect 0 '^PASS' run_seed 0 write-skew.yaml --no-expect --set cluster.system.settings.isolation=serializable
  elif [ "$system" = raft-store ]; then
    # The real SDK reports an assertion that has been turned into its opposite.
    sed -i 's/assert\.Always(/&false \&\& /' main.go && go build -o server . || exit 1
    expect 1 'the assertion always .* failed' run_seed 0 failover.yaml
  fi
done
[ $tested -eq 1 ] || exit 77
exit $failed
