#!/usr/bin/env bash
# A project that is not in this tree takes rejoin, and has the whole command with its plugins in it.
#   outside.sh installed BUILD   from `cmake --install BUILD`
#   outside.sh fetched SOURCE    from a git repository of what is in SOURCE now, by FetchContent
set -euo pipefail
digest=$(sed -n 's| scenarios/seed/t0-t5.yaml$||p' "$(dirname "$0")/../../oracles/digests/scenarios.txt")
how=$1 from=$(realpath "$2") here=$(realpath "$(dirname "${BASH_SOURCE[0]}")")
# For one tree always the same folder: its name is in what is compiled, and ccache looks for that.
work=${TMPDIR:-/tmp}/rejoin-$how-$(id -u)-$(cksum <<<"$from" | cut -d' ' -f1)
exec 8>"$work.lock"
flock 8
rm -rf "$work"
mkdir "$work"
trap 'rm -rf "$work"' EXIT
export CCACHE_BASEDIR=$work CCACHE_NOHASHDIR=1 CCACHE_SLOPPINESS=pch_defines,time_macros
cp -r "$here/project" "$work/project"
cp "$here"/../../../{scenarios/strategies/bloom/*.*,sim/init/templates/strategy/cpp/sync.cpp} "$work/project"
# The mechanism with the bug takes the name of a preset, which it must hide.
sed -i 's/"my-sync"/"full-sync"/' "$work/project/sync.cpp"
echo 'target_sources(my-rejoin PRIVATE bloom.cpp sync.cpp)' >>"$work/project/CMakeLists.txt"

fail() { # MESSAGE...
  printf 'failed: %s\n' "$*" >&2
  exit 1
}

case $how in
  installed)
    cmake --install "$from" --prefix "$work/installed" >"$work/log" || fail "$(tail "$work/log")"
    # What is installed may not lean on the tree or the build.
    ! grep -rlF -e "$from" -e "$(realpath "$here/../../..")" "$work/installed"/lib*/cmake ||
      fail "the package names the folder that it was built in"
    flags=(-DCMAKE_PREFIX_PATH="$work/installed" -DFETCHCONTENT_FULLY_DISCONNECTED=ON)
    ;;
  fetched)
    git init -q --bare -b main "$work/rejoin.git"
    as_is=(git --git-dir="$work/rejoin.git" --work-tree="$from" -c core.bare=false
      -c user.name=test -c user.email=test@localhost)
    "${as_is[@]}" add -A
    "${as_is[@]}" commit -qm "As it is"
    flags=(-DREJOIN_REPOSITORY="file://$work/rejoin.git" -DCMAKE_BUILD_TYPE=Quick
      -DCMAKE_DISABLE_FIND_PACKAGE_rejoin=ON)
    ;;
  *) fail "outside.sh installed|fetched FOLDER" ;;
esac
cmake -S "$work/project" -B "$work/build" -G Ninja "${flags[@]}"
cmake --build "$work/build" --parallel "$(nproc)"
[ ! -e "$work/build/_deps/rejoin-build/rejoin-hunt" ] || fail "programs were built that nobody asked for"

cd "$work/project"
mine=$work/build/my-rejoin
says() { # STATUS TEXT COMMAND...: it ends so, and says that
  local status=0 wanted=$1 text=$2
  shift 2
  "$@" >"$work/out" 2>&1 </dev/null || status=$?
  [ "$status" = "$wanted" ] || fail "$* ended with $status, not $wanted: $(tail -n 40 "$work/out")"
  grep -qF -e "$text" "$work/out" || fail "$* does not say '$text': $(tail -n 40 "$work/out")"
}

seed=$here/../../../scenarios/seed/t0-t5.yaml
says 0 "\"$digest\"" "$mine" run "$seed" --format json
says 0 "$digest" "$work/build/replay" "$seed"
for plugin in mechanisms/copy-back faults/power-cut invariants/no-empty-answer; do
  says 0 "${plugin#*/}" "$mine" list "${plugin%/*}"
  says 0 "\"${plugin#*/}\"" "$mine" schema
done
says 0 'loses power' "$mine" run power_cut.yaml -v --verify
says 1 'my-rejoin run power_cut.yaml' "$mine" run power_cut.yaml --sync none
says 1 'my-rejoin run' "$mine" fuzz power_cut.yaml --sync none --runs 3 --save-dir "$work/found"
says 0 'broke: no-empty-answer' "$mine" shrink power_cut.yaml --sync none
says 0 'copy-back' "$mine" compare power_cut.yaml --sync none,copy-back --seeds 3
says 1 'delete' "$mine" fuzz scenario.yaml --sync full-sync --runs 20 -x --no-shrink
says 0 'PASS' "$mine" fuzz scenario.yaml --sync bloom --runs 100
says 0 'bloom' "$mine" compare compare.yaml --sync bloom,full-sync,merkle,rateless-iblt --seeds 1
