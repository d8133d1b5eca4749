#!/bin/sh
# Tests the page in headless browsers, with pages that the program REJOIN writes. Exits with 77
# (skipped) without Node 20, Chromium or node_modules. Each skipped test gets a `skipped:` line.
# Arguments select test files, relative to reports/page.
# With PAGE_BROWSER=firefox, it tests the reports in Firefox, and leaves out the playground.
cd "$(dirname "$0")/.." || exit 1
command -v node >/dev/null || { echo 'skipped: node is not installed'; exit 77; }
[ "$(node -p 'parseInt(process.versions.node)')" -ge 20 ] || { echo 'skipped: Playwright needs node 20'; exit 77; }
[ -d node_modules ] || { echo 'skipped: run npm ci in reports/page first'; exit 77; }
[ "$PAGE_BROWSER" = firefox ] || [ -x "${CHROMIUM:-/usr/bin/chromium}" ] || [ -x /usr/bin/google-chrome ] ||
  { echo 'skipped: Chromium is not installed'; exit 77; }
[ $# -gt 0 ] || set -- test/*.test.mjs
if [ "$PAGE_BROWSER" = firefox ]; then
  [ -x "${FIREFOX:-/usr/bin/firefox-esr}" ] || { echo 'skipped: Firefox is not installed'; exit 77; }
  for file; do
    shift
    grep -q "from './page.mjs'" "$file" && set -- "$@" "$file"
  done
fi
tap=$(mktemp) || exit 1
trap 'rm -f "$tap"' EXIT
node --test --test-reporter=spec --test-reporter-destination=stdout \
  --test-reporter=tap --test-reporter-destination="$tap" "$@"
status=$?
sed -n 's/^ *ok [0-9]* - \(.*\) # SKIP/skipped: \1:/p' "$tap"
exit $status
