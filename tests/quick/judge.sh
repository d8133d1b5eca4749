#!/bin/sh
# judge.sh FOLDER PROGRAM: builds the preset `quick` in FOLDER, and compares a run with that of PROGRAM.
cd "$(dirname "$0")/../.." || exit 1
cmake --preset quick -B "$1" >/dev/null && cmake --build "$1" --target rejoin || exit 1
digest() { "$1" run scenarios/seed/t0-t5.yaml | grep '^ *digest '; }
quick=$(digest "$1/rejoin") usual=$(digest "$2")
printf 'quick: %s\nusual: %s\n' "$quick" "$usual"
[ -n "$quick" ] && [ "$quick" = "$usual" ]
