#!/bin/sh
# Searches scenarios for failures in continuous integration: GitHub's (action.yml calls this),
# GitLab's or any other. sim/manual/guides/ci.md has an example of each.
#
#   fuzz.sh          search. Exits as `rejoin fuzz` does: 0 nothing failed, 1 something did, 2 bad input
#   fuzz.sh build    only build the program
#   fuzz.sh key      print a name for the sources of the program, for caches
#
# The environment says what to do. In lists, quote what has spaces; nothing in them is run.
#   REJOIN_SCENARIOS  files to search; * is expanded
#   REJOIN_RUN        files to run first, as they are: failures that were mended, for example
#   REJOIN_PROGRAM    a rejoin that is there; without it, one is built from this repository
#   REJOIN_MAX_TIME   how long to search each file (5m); shrinking may take as long again
#   REJOIN_SEED       the first seed (the commit; in a scheduled run, the number of the run)
#   REJOIN_RUNS       how many seeds (1000000)
#   REJOIN_SEEDS      A..B: these seeds, instead of the two above
#   REJOIN_SYNC       sync mechanisms instead of those of the files
#   REJOIN_ARGS       more flags of `rejoin fuzz`
#
# Below the current folder, results/fuzz/ gets saved failures, junit.xml and rejoin.sarif. Keep it
# from run to run: the next search replays what it holds first.
set -eu
# Unquoted variables below are split at line ends alone.
IFS='
'

readonly results=results/fuzz
checkout=$(cd "$(dirname "$0")/../../.." && pwd)

fail() { # MESSAGE
  printf 'error: %s\n' "$1" >&2
  exit 2
}

# The words of a list, a line each.
words() { # VARIABLE LIST
  printf '%s\n' "$2" | xargs -n 1 printf '%s\n' 2>/dev/null ||
    fail "$1: \`$2\` cannot be split into words: a quote is open"
}

# The files that a list names, a line each. One that is not there stays as it is: rejoin says so.
files() { # VARIABLE LIST
  patterns=$(words "$1" "$2") || exit
  for file in $patterns; do
    case $file in
      -*) printf './%s\n' "$file" ;; # no flag
      *) printf '%s\n' "$file" ;;
    esac
  done
}

build() {
  [ -x "$checkout/dev" ] || fail "$checkout is no repository of rejoin: name a program in \
REJOIN_PROGRAM, or call fuzz.sh where it belongs"
  REJOIN_BUILD_DIR=build/release "$checkout/dev" run --help >/dev/null
}

# A commit is searched elsewhere than the one before it, and can be searched again. So is a scheduled
# run, whether anything was committed or not: runs are numbered, and a million seeds end where those
# of the next number begin.
usual_seed() {
  case ${GITHUB_EVENT_NAME:-${CI_PIPELINE_SOURCE:-}} in
    schedule) printf '%s000000' "${GITHUB_RUN_ID:-${CI_PIPELINE_ID:-}}" ;;
    *) printf '%s' "${GITHUB_SHA:-${CI_COMMIT_SHA:-1}}" ;;
  esac
}

case ${1:-} in
  '') ;;
  build)
    build
    exit
    ;;
  key)
    cd "$checkout"
    {
      cat /etc/os-release 2>/dev/null || uname -a # others have other compilers and libraries
      find CMakeLists.txt dev model protocols sim reports -type f -not -path '*/node_modules/*' \
        -exec sha256sum {} + | LC_ALL=C sort
    } | sha256sum | cut -c1-32
    exit
    ;;
  *) fail "\`$1\` is no command of fuzz.sh: build, key or none" ;;
esac

[ -n "${REJOIN_SCENARIOS:-}" ] ||
  fail 'REJOIN_SCENARIOS, the input "scenarios" of the action, names no file to search'
scenarios=$(files REJOIN_SCENARIOS "$REJOIN_SCENARIOS")
first=$(files REJOIN_RUN "${REJOIN_RUN:-}")
args=$(words REJOIN_ARGS "${REJOIN_ARGS:-}")
set -f # every * is expanded

if [ -n "${REJOIN_PROGRAM:-}" ]; then
  program=$(command -v "$REJOIN_PROGRAM") || program=''
  if [ ! -f "$program" ] || [ ! -x "$program" ]; then
    fail "REJOIN_PROGRAM: \`$REJOIN_PROGRAM\` is no program that can be run"
  fi
else
  build
  program=$checkout/build/release/rejoin
fi

# shellcheck disable=SC2086 # a line each
set -- fuzz $scenarios --max-time "${REJOIN_MAX_TIME:-5m}"
if [ -n "${REJOIN_SEEDS:-}" ]; then
  set -- "$@" --seeds "$REJOIN_SEEDS"
  [ -z "${REJOIN_SEED:-}" ] || set -- "$@" --seed "$REJOIN_SEED"
  [ -z "${REJOIN_RUNS:-}" ] || set -- "$@" --runs "$REJOIN_RUNS"
else
  set -- "$@" --seed "${REJOIN_SEED:-$(usual_seed)}" --runs "${REJOIN_RUNS:-1000000}"
fi
[ -z "${REJOIN_SYNC:-}" ] || set -- "$@" --sync "$REJOIN_SYNC"
# git tells nothing of a checkout that another user owns, as is usual in a container.
if ! git rev-parse HEAD >/dev/null 2>&1; then
  REJOIN_PROJECT_COMMIT=${REJOIN_PROJECT_COMMIT:-$(printf %.12s "${GITHUB_SHA:-${CI_COMMIT_SHA:-}}")}
  export REJOIN_PROJECT_COMMIT
fi
# Reports of an earlier run may have been restored along with its failures.
mkdir -p "$results" || exit 2
rm -f "$results/junit.xml" "$results/rejoin.sarif" || exit 2
set -- "$@" --out "junit=$results/junit.xml" --out "sarif=$results/rejoin.sarif"
annotations=$results/annotations.txt
if [ -n "${GITHUB_ACTIONS:-}" ]; then
  # This also writes the summary of the step. Until the end, nothing that is printed is a command to
  # the runner, whatever a scenario holds.
  set -- "$@" --out "github=$annotations"
  token=$(cat /proc/sys/kernel/random/uuid)
  printf '::stop-commands::%s\n' "$token"
fi

status=0
if [ -n "$first" ]; then
  summary=${GITHUB_STEP_SUMMARY:+--out${IFS}markdown=$GITHUB_STEP_SUMMARY}
  # shellcheck disable=SC2086
  "$program" run $first $summary || status=$?
fi
searched=0
# shellcheck disable=SC2086
"$program" "$@" $args || searched=$?
[ "$searched" -le "$status" ] || status=$searched

if [ -n "${GITHUB_ACTIONS:-}" ]; then
  printf '::%s::\n' "$token"
  [ ! -f "$annotations" ] || cat "$annotations"
  rm -f "$annotations"
fi
exit "$status"
