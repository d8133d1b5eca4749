#!/bin/sh
# judge.sh HISTORIES RUNS: has Porcupine judge the histories that the program HISTORIES writes.
# judge.sh REJOIN KEYS check: compares it with `rejoin check` on random histories of so many keys.
# Status 77, skipped, where there is no Go, or where its module is not there and cannot be fetched.
program=$(realpath "$1") count=$2 compares=$3
cd "$(dirname "$0")" || exit 1
command -v go >/dev/null || { echo 'skipped: there is no go'; exit 77; }
export GOTOOLCHAIN=local
GOPROXY=off go mod download 2>/dev/null || timeout 60 go mod download ||
  { echo 'skipped: go could not fetch the module of Porcupine'; exit 77; }
judge=$(mktemp) || exit 1
trap 'rm -f "$judge"' EXIT
source=main.go
[ -z "$compares" ] || source=./$compares
go build -o "$judge" "$source" || exit 1
if [ -n "$compares" ]; then
  "$judge" "$program" "$count"
else
  "$program" "$count" | "$judge"
fi
