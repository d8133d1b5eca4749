#!/usr/bin/env bash
# package.sh BUILD: the Debian package of that build has what it must, and the program in it runs.
set -euo pipefail
digest=$(sed -n 's| scenarios/seed/t0-t5.yaml$||p' "$(dirname "$0")/../../oracles/digests/scenarios.txt")
build=$(realpath "$1")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
fail() { # MESSAGE...
  printf 'failed: %s\n' "$*" >&2
  exit 1
}

cpack --config "$build/CPackConfig.cmake" -B "$work" >"$work/log" 2>&1 || fail "$(tail "$work/log")"
deb=$(ls "$work"/rejoin_*.deb)
dpkg-deb --info "$deb"
dpkg-deb --contents "$deb"
[ "$(dpkg-deb -f "$deb" Package)" = rejoin ] || fail "it has another name"
for library in libc6 libstdc++6; do
  dpkg-deb -f "$deb" Depends | grep -qF "$library (>=" || fail "it does not depend on $library"
done
dpkg-deb -x "$deb" "$work/root"
[ "$("$work/root/usr/bin/rejoin" --version)" = "rejoin $(dpkg-deb -f "$deb" Version)" ] ||
  fail "its program has another version"
for file in share/man/man1/rejoin.1 share/man/man1/rejoin-run.1 share/fish/vendor_completions.d/rejoin.fish \
  share/bash-completion/completions/rejoin share/zsh/vendor-completions/_rejoin; do
  [ -s "$work/root/usr/$file" ] || [ -s "$work/root/usr/$file.gz" ] || fail "it has no $file"
done
mkdir "$work/empty"
(cd "$work/empty" && "$work/root/usr/bin/rejoin" run t0-t5) |
  grep -F "digest $digest" || fail "its program runs differently"
