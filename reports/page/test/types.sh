#!/bin/sh
# Type-checks the page. Unlike the browser tests, this also runs with Debian 12's Node 18.
cd "$(dirname "$0")/.." || exit 1
command -v node >/dev/null || { echo 'skipped: node is not installed'; exit 77; }
[ -d node_modules ] || { echo 'skipped: run npm ci in reports/page first'; exit 77; }
exec npm run --silent check
