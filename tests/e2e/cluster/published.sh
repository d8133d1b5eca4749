#!/usr/bin/env bash
# published.sh REJOIN: each published experiment gives its expected result, in a report of one screen.
set -uo pipefail
status=0
for file in "$(dirname "$0")"/../../../scenarios/published/*.yaml; do
  report=$("$1" run "builtin:published/${file##*/}") || status=1
  printf '%s\n' "$report"
  if [ "$(fold -w 100 <<<"$report" | wc -l)" -gt 35 ]; then
    echo "failed: the report of ${file##*/} has more than 35 lines"
    status=1
  fi
done
exit $status
