# rig.sh: what the scripts of this folder share, after `rejoin=...` and `. rig.sh`.

# Debian packages that are not installed are only unpacked: no service starts. The folder's name gets
# into the environment of guests, and so into their runs. It is therefore the same for every checkout.
packages=${XDG_CACHE_HOME:-$HOME/.cache}/rejoin/packages
PATH=$PATH:/usr/sbin:$packages/usr/sbin:$packages/usr/bin

apt_get() { # ARGUMENT...
  timeout 120 apt-get -q -y -o Debug::NoLocking=1 -o "Dir::Cache=$packages/apt" "$@"
}

# Fails where one of them cannot be had; $packages/apt/log says why.
bring() { # PACKAGE...
  mkdir -p "$packages/apt/archives/partial" "$packages/apt/lists/partial" || return
  (
    flock 9 # another test may want the same
    missing=()
    for package in "$@"; do
      [ "$(dpkg-query -W -f='${db:Status-Status}' "$package")" = installed ] ||
        [ -e "$packages/apt/$package" ] || missing+=("$package")
    done
    [ ${#missing[@]} -gt 0 ] || exit 0
    download=(install --no-install-recommends --download-only "${missing[@]}")
    # What the machine knows of packages may be too old, and only root may renew that.
    own=(-o "Dir::State::Lists=$packages/apt/lists")
    apt_get "${download[@]}" ||
      { apt_get update "${own[@]}" && apt_get "${download[@]}" "${own[@]}"; } || exit
    for package in "$packages"/apt/archives/*.deb; do
      { dpkg-deb -x "$package" "$packages" && rm "$package"; } || exit
    done
    for package in "${missing[@]}"; do touch "$packages/apt/$package"; done
  ) 9> "$packages/apt/turn" > "$packages/apt/log" 2>&1
}

# For guests, which get none of our variables: where they find programs and libraries.
guests_find() {
  local folder path=''
  for folder in "$packages"/usr/sbin "$packages"/usr/bin {"$packages",}/usr/lib/postgresql/*/bin; do
    path+=$folder:
  done
  echo "PATH=$path/usr/local/bin:/usr/sbin:/usr/bin:/bin" \
    "LD_LIBRARY_PATH=$packages/usr/lib/x86_64-linux-gnu:$packages/lib/x86_64-linux-gnu"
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
  why=$("$rejoin" run "$file" 2>&1) && rm "$file" && return
  rm "$file"
  grep -m 1 -E 'may not be traced|cannot be handed over' <<< "$why" && exit 77
  echo "$why"
  exit 1
}
