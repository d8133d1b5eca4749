#!/usr/bin/env bash
# judge.sh BUILD [FILE...]: clang-tidy (.clang-tidy) and the format check on every file that came after the
# first release, or on FILEs. BUILD gets a compile database without precompiled headers. What a file
# was found to be stays known by all that clang reads of it. Status 77, skipped, where a tool or the
# history is missing.
set -euo pipefail
cd "$(dirname "$0")/../.."
readonly BUILD=$1 FIRST_RELEASE=8e797624d2f10a74b14b44a071f22bfbf77694b7
readonly KNOWN=${XDG_CACHE_HOME:-${HOME:-/tmp}/.cache}/rejoin/lint

skip() { printf 'skipped: %s\n' "$1"; exit 77; }
for tool in clang-tidy-16 clang-format-16 git; do
  command -v $tool >/dev/null || skip "there is no $tool"
done
git cat-file -e "$FIRST_RELEASE^{commit}" 2>/dev/null ||
  skip 'this clone lacks the history that tells new files from old ones (git fetch --unshallow)'

mapfile -t files < <({
  git diff --name-only --diff-filter=A "$FIRST_RELEASE" -- '*.cpp' '*.hpp'
  git ls-files --others --exclude-standard -- '*.cpp' '*.hpp'
} | sort -u)
[ $# -eq 1 ] || files=("${@:2}")
[ ${#files[@]} -gt 0 ] || { echo 'no file is new: the first release is not what it was'; exit 1; }
clang-format-16 --dry-run -Werror "${files[@]}"

cmake -S . -B "$BUILD" -G Ninja -DCMAKE_DISABLE_PRECOMPILE_HEADERS=ON -DREJOIN_UNITY=OFF >/dev/null
mkdir -p "$KNOWN"

# The text of the compile database is for a shell, and so are its quotes.
flags_of() { # FILE
  grep -m1 -- "-c [^ ]*/$1\"" "$BUILD/compile_commands.json" | sed 's/^ *.command.: .[^ ]* //; s/ -o .*//'
}

# Prints "GROUP FILE KEY" unless FILE is known to be clean. Files of a group share folder and flags.
unjudged() { # FILE
  local flags key
  # bench/peers/run compiles these against other simulators; they get the format check alone.
  case $1 in bench/peers/ns3.cpp | bench/peers/simgrid.cpp) return 0 ;; esac
  flags=$(flags_of "$1")
  # Its library is not installed.
  [ -n "$flags" ] || [ "$1" != scenarios/systems/libraft/libraft.cpp ] || return 0
  [ -n "$flags" ] || { printf '%s: no target compiles it\n' "$1" >&2; return 1; }
  key=$(eval "clang++-16 $flags -E -P -w $1" | cat - .clang-tidy | sha256sum | cut -d' ' -f1)
  [ -e "$KNOWN/$key" ] || echo "${1%/*}:$(cksum <<<"$flags" | cut -d' ' -f1) $1 $key"
}

# Whether files are clean as one translation unit, in which the checks walk the libraries' headers only once.
# Clang's analyzer enters included sources only if the main file has "UnifiedSource" in its name.
clean_together() { # FILE...
  local unit=$BUILD/UnifiedSource-$$.cpp status=0
  printf '#include "%s"  // NOLINT(bugprone-suspicious-include)\n' "${@/#/$PWD/}" >"$unit"
  # clang-tidy takes the flags from the database, so the unit gets the entry of its first file.
  mkdir -p "$unit.db"
  sed "s|$PWD/$1\"|$(realpath "$unit")\"|" "$BUILD/compile_commands.json" >"$unit.db/compile_commands.json"
  clang-tidy-16 -p "$unit.db" --config-file=.clang-tidy --header-filter='\.cpp$' "$unit" &>/dev/null || status=1
  rm -r "$unit" "$unit.db"
  return $status
}

# Files that fail together, if only because their names clash, are judged one by one.
tidy() { # FILE KEY [FILE KEY]...
  local -A keys
  local file together=false status=0
  while [ $# -gt 0 ]; do keys[$1]=$2 && shift 2; done
  [ ${#keys[@]} -gt 1 ] && clean_together $(printf '%s\n' "${!keys[@]}" | sort) && together=true
  for file in "${!keys[@]}"; do
    { $together || clang-tidy-16 -p "$BUILD" --quiet "$file" 2>/dev/null; } &&
      touch "$KNOWN/${keys[$file]}" || status=1
  done
  return $status
}

export -f flags_of unjudged clean_together tidy
export BUILD KNOWN
for_each_line() { xargs -r -P "$(nproc)" -L1 bash -o pipefail -c "$1"' "$@"' "$1"; }
in_batches() {
  sort | awk '$1 != group || n == 10 { if (n) print ""; group = $1; n = 0 }
    { printf " %s %s", $2, $3; n++ } END { if (n) print "" }'
}
printf '%s\n' "${files[@]}" | sed -n '/\.cpp$/p' | for_each_line unjudged | in_batches | for_each_line tidy
