#!/usr/bin/env bash
# known_bugs.sh REJOIN [TIME]: one general search finds the published bugs of scenarios/real/known-bugs,
# each within 200 seeds. Fixed versions and safe settings pass for TIME (default: 5m).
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
search() { # PATTERN SCENARIO ARGUMENT...
  rm -rf results
  time {
    "$rejoin" fuzz "$source/$2.yaml" -x -j 1 --no-shrink --reseeds 0 --runs 200 "${@:3}" > report.txt 2>&1
    grep -E -A 1 '^[A-Z]{4,} |^  [A-Za-z -]+: ' report.txt
  }
  grep -qE "$1" report.txt || { cat report.txt && failed=1; }
}

control=(--max-time "$safe_for")
# After some restarts a NATS server passes all reads to the others, so its own copy cannot be compared.
hidden=(--set 'expect.vacuous=[copies-hidden]')
search '^acknowledged-writes-survive' etcd-single
search '^PASS' etcd-single "${control[@]}" --set cluster.system.settings.version=3.5.5
search '^locks-exclude' etcd-lock
search '^PASS' etcd-lock "${control[@]}" --set cluster.system.settings.fencing=--fenced
search '^replicas-converge' nats "${hidden[@]}"
search '^PASS' nats "${control[@]}" "${hidden[@]}" --set cluster.system.settings.sync=always
search '^(acknowledged-writes-survive|replicas-converge)' nats-corruption "${hidden[@]}"
# The search is not known to find this one.
search '^(PASS|replicas-converge)' etcd "${control[@]}"
exit $failed
