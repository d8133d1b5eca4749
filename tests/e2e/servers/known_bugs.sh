#!/usr/bin/env bash
# known_bugs.sh REJOIN [TIME]: one general search finds the published bugs of scenarios/real/known-bugs,
# each within five minutes on one processor. Fixed versions and safe settings pass for TIME (default: 5m).
set -uo pipefail
rejoin=$(realpath "$1")
safe_for=${2:-5m}
source=$(realpath "$(dirname "$0")/../../../scenarios/real/known-bugs")
. "$(dirname "$0")/rig.sh"
need_tracing
go version | grep -qE 'go1\.(2[4-9]|[3-9][0-9])' || skip 'NATS needs Go 1.24'
"$source/build.sh" || exit 1
work=$(mktemp -d) || exit 1
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 1

failed=0
TIMEFORMAT='  %1U s user and %1S s system time'
search() { # PATTERN TIME SCENARIO ARGUMENT...
  rm -rf results
  time {
    "$rejoin" fuzz "$source/$3.yaml" -x -j 1 --no-shrink --runs 10000 --max-time "$2" "${@:4}" > report.txt 2>&1
    grep -E -A 1 '^[A-Z]{4,} |^  [A-Za-z -]+: ' report.txt
  }
  grep -qE "$1" report.txt || { cat report.txt && failed=1; }
}

search '^acknowledged-writes-survive' 5m etcd-single
search '^PASS' "$safe_for" etcd-single --set cluster.system.settings.version=3.5.5
search '^locks-exclude' 5m etcd-lock
search '^PASS' "$safe_for" etcd-lock --set cluster.system.settings.fencing=--fenced
search '^replicas-converge' 5m nats
search '^PASS' "$safe_for" nats --set cluster.system.settings.sync=always
search '^(acknowledged-writes-survive|replicas-converge)' 5m nats-corruption
# The search is not known to find this one.
search '^(PASS|replicas-converge)' "$safe_for" etcd
exit $failed
