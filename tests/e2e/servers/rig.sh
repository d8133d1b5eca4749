# shellcheck shell=bash
# rig.sh: what the scripts of this folder share, after `rejoin=...` and `. rig.sh`.
#
# A change of the environment changes the run of a real program as another seed does, so a test has
# to pass with every seed. REJOIN_SEEDS=1..20 repeats it for each of these seeds.
#
# A test that cannot run prints `skipped: REASON` and exits with 77. A test that leaves out a part
# prints such a line for the part and goes on.

skip() { # REASON
  echo "skipped: $1"
  exit 77
}

# 0 stands for the seed that a scenario file names.
seeds=(0)
if [ -n "${REJOIN_SEEDS:-}" ]; then
  seeds=()
  [[ $REJOIN_SEEDS =~ ^([1-9][0-9]*)(\.\.([1-9][0-9]*))?$ ]] &&
    mapfile -t seeds < <(seq "${BASH_REMATCH[1]}" "${BASH_REMATCH[3]:-${BASH_REMATCH[1]}}")
  [ ${#seeds[@]} -gt 0 ] || { echo 'REJOIN_SEEDS must be a seed or a range, such as 1..20'; exit 2; }
fi

run_seed() { # SEED ARGUMENT...
  local seed=$1
  shift
  [ "$seed" -eq 0 ] || set -- "$@" --seed "$seed"
  "${rejoin:?}" run -v "$@"
}

# The range for a search. Searches of different SEEDs do not overlap.
search_range() { # SEED COUNT
  echo "$(($1 * $2 + 1))..$((($1 + 1) * $2))"
}

same_digest() { # REPORT REPORT
  local digest
  digest=$(grep -m 1 -oE 'digest +[0-9a-f]{32}' "$1") && grep -q "$digest" "$2"
}

cache=${XDG_CACHE_HOME:-$HOME/.cache}/rejoin/packages

apt_get() { # ARGUMENT...
  timeout 120 apt-get -q -y -o Debug::NoLocking=1 -o "Dir::Cache=$cache/apt" "$@"
}

# Downloads the packages and their missing dependencies. FOLDER appears only when it is complete.
unpack() { # FOLDER PACKAGE...
  local folder=$1 archive download own link target
  shift
  [ ! -d "$folder" ] || return 0
  rm -rf "$folder.partial" "$cache"/apt/archives/*.deb
  download=(install --no-install-recommends --download-only "$@")
  # The machine's package lists may be out of date, and only root may update them.
  own=(-o "Dir::State::Lists=$cache/apt/lists")
  apt_get "${download[@]}" ||
    { apt_get update "${own[@]}" && apt_get "${download[@]}" "${own[@]}"; } || return
  for archive in "$cache"/apt/archives/*.deb; do
    { dpkg-deb -x "$archive" "$folder.partial" && rm "$archive"; } || return
  done
  # A program may be a link into a package that is installed, as redis-server is into redis-tools.
  for link in "$folder.partial"/usr/bin/*; do
    [ -L "$link" ] && [ ! -e "$link" ] || continue
    target=/usr/bin/$(readlink "$link")
    [ ! -f "$target" ] || cp "$target" "$folder.partial$target" || return
  done
  mv "$folder.partial" "$folder"
}

# Makes Debian packages available without installing them, so that no service starts. Sets `unpacked`
# to their folder, or to '' if all are installed. On failure, `unavailable` gives the reason.
#
# Each set of packages has its own folder, which never changes. Guests search it for libraries, so a
# concurrent test that added files to it would change their system calls, and with them the digest.
# shellcheck disable=SC2034 # the caller reads `unavailable`
bring() { # PACKAGE...
  local package missing=()
  unpacked=''
  for package in "$@"; do
    [ "$(dpkg-query -W -f='${db:Status-Status}' "$package" 2> /dev/null)" = installed ] ||
      missing+=("$package")
  done
  [ ${#missing[@]} -gt 0 ] || return 0
  unavailable="${missing[*]} is not installed, and guests cannot see a package cache in $cache"
  case $cache in /tmp/* | /var/tmp/* | /run/*) return 1 ;; esac
  unavailable="${missing[*]} is not installed, and apt-get cannot download it"
  unpacked=$cache/$(IFS=+ && echo "${missing[*]}")
  mkdir -p "$cache/apt/archives/partial" "$cache/apt/lists/partial" || return
  (flock 9 && unpack "$unpacked" "${missing[@]}" > "$unpacked.log" 2>&1) 9> "$cache/apt/lock"
}

# Guests get none of our variables. These let them find the programs and libraries of the last `bring`.
guests_find() {
  local folder path='' folders=(/usr/lib/postgresql/*/bin)
  [ -z "$unpacked" ] || folders=("$unpacked"/usr/{sbin,bin,lib/postgresql/*/bin} "${folders[@]}")
  for folder in "${folders[@]}"; do
    [ ! -d "$folder" ] || path+=$folder:
  done
  echo "PATH=$path/usr/local/bin:/usr/sbin:/usr/bin:/bin" \
    ${unpacked:+"LD_LIBRARY_PATH=$unpacked/usr/lib/x86_64-linux-gnu:$unpacked/lib/x86_64-linux-gnu"}
}

# Ends the test as skipped where no program may be traced.
need_tracing() {
  local file why
  file=$(mktemp --suffix .yaml) || exit 1
  cat > "$file" <<'END'
format: 1
cluster: { nodes: 1, system: { program: sleep 1000 } }
timeline: [{ label: wait, at: 1s, wait: true }]
END
  why=$("$rejoin" run -v "$file" 2>&1) && rm "$file" && return
  rm "$file"
  if grep -q -E 'may not be traced|cannot be handed over' <<< "$why"; then
    skip 'this machine does not allow ptrace or seccomp filters'
  fi
  echo "$why"
  exit 1
}
