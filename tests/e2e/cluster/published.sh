#!/usr/bin/env bash
# published.sh REJOIN [NAME...]: each published experiment, or each of these, gives its expected result,
# in a report of one screen.
set -uo pipefail
status=0
rejoin=$1
shift
[ $# -gt 0 ] || set -- "$(dirname "$0")"/../../../scenarios/published/*.yaml
for file in "$@"; do
  report=$("$rejoin" run "builtin:published/$(basename "$file" .yaml).yaml") || status=1
  printf '%s\n' "$report"
  if [ "$(fold -w 100 <<<"$report" | wc -l)" -gt 35 ]; then
    echo "failed: the report of ${file##*/} has more than 35 lines"
    status=1
  fi
done
exit $status
