#!/usr/bin/env bash
# judge.sh BUILD: clang-tidy (.clang-tidy) and the format check on every file that came after the first
# release; older ones get neither. BUILD gets a compile database without precompiled headers. What a file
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
[ ${#files[@]} -gt 0 ] || { echo 'no file is new: the first release is not what it was'; exit 1; }
clang-format-16 --dry-run -Werror "${files[@]}"

cmake -S . -B "$BUILD" -G Ninja -DCMAKE_DISABLE_PRECOMPILE_HEADERS=ON -DREJOIN_UNITY=OFF >/dev/null
mkdir -p "$KNOWN"
tidy() { # FILE
  local command key
  # bench/peers/run compiles these against other simulators; they get the format check alone.
  case $1 in bench/peers/ns3.cpp | bench/peers/simgrid.cpp) return 0 ;; esac
  command=$(grep -m1 -- "-c [^ ]*/$1\"" "$BUILD/compile_commands.json" | sed "s/^ *.command.: .//; s/ -o .*//")
  # Its library is not installed.
  [ -n "$command" ] || [ "$1" != scenarios/systems/libraft/libraft.cpp ] || return 0
  [ -n "$command" ] || { printf '%s: no target compiles it\n' "$1"; return 1; }
  # The text of the compile database is for a shell, and so are its quotes.
  key=$(eval "clang++-16 ${command#* } -E -P -w $1" | cat - .clang-tidy | sha256sum | cut -d' ' -f1)
  [ -e "$KNOWN/$key" ] && return
  clang-tidy-16 -p "$BUILD" --quiet "$1" 2>/dev/null && touch "$KNOWN/$key"
}
export -f tidy
export BUILD KNOWN
printf '%s\n' "${files[@]}" | grep '\.cpp$' |
  xargs -P "$(nproc)" -I{} bash -o pipefail -c 'tidy "$1"' tidy {}
