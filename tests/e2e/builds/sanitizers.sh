#!/usr/bin/env bash
# sanitizers.sh [--sample|NAME]: runs `./dev test` with that argument under AddressSanitizer and UBSan.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
# g++ warns falsely about instrumented code.
export REJOIN_BUILD_DIR=build/asan REJOIN_WERROR=OFF REJOIN_STRICT_SKIPS=ON
cmake --preset asan

# Many tests expect a process to fail, and would overlook a sanitizer's exit status. The reports
# therefore go to files. Some tests crash or exhaust memory on purpose, and check how rejoin reports it.
reports=$PWD/$REJOIN_BUILD_DIR/sanitizer-reports
rm -rf "$reports"
mkdir "$reports"
export ASAN_OPTIONS="log_path='$reports/report':exitcode=99:handle_segv=0"
# The runtime of g++ 12 can compute wrong bounds of dynamic thread-local storage, and then crashes while
# it looks for leaks: https://github.com/google/sanitizers/issues/1322
ASAN_OPTIONS+=:intercept_tls_get_addr=0
export UBSAN_OPTIONS="log_path='$reports/report':exitcode=99:print_stacktrace=1"

status=0
./dev test "$@" || status=$?
shopt -s nullglob
for report in "$reports"/*; do
  printf '\n%s:\n' "$report"
  cat "$report"
  status=1
done
exit $status
