#!/usr/bin/env bash
# Builds the files of a release in build/release-files: the static program, the Debian package, the
# manual, the playground and SHA256SUMS. It publishes nothing, and the tag does not have to exist.
#
# usage: release.sh TAG   (`v` and the program's version, such as v0.1.0)
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

fail() { # STATUS MESSAGE
  printf 'release.sh: %s\n' "$2" >&2
  exit "$1"
}

[[ $# -eq 1 && $1 == v[0-9]* ]] || fail 2 'expected one tag, such as v0.1.0'
readonly TAG=$1 VERSION=${1#v} OUT=build/release-files PART=build/release-files.part
rm -rf "$OUT" "$PART"

# The build takes minutes, so the quick checks come first.
declared=$(sed -n 's/^project(rejoin VERSION \([^ ]*\) .*/\1/p' CMakeLists.txt)
[ "$declared" = "$VERSION" ] || fail 1 "the tag is $TAG, but CMakeLists.txt has version $declared"
./dev manual >&2
./dev package >&2 # it builds the playground too

static=build/package/rejoin-linux-$(uname -m)
reported=$("$static" --version)
[ "$reported" = "rejoin $VERSION" ] || fail 1 "the tag is $TAG, but the program reports $reported"

mkdir "$PART"
cp "$static" build/package/rejoin_"$VERSION"_*.deb "$PART"
cp build/wasm32/playground.html "$PART/rejoin-playground-$VERSION.html"
tar -C build --transform="s/^manual/rejoin-manual-$VERSION/" --sort=name --owner=0 --group=0 \
  --numeric-owner -czf "$PART/rejoin-manual-$VERSION.tar.gz" manual
(cd "$PART" && sha256sum rejoin* >SHA256SUMS)
mv "$PART" "$OUT"
printf '%s\n' "$PWD/$OUT"/*
