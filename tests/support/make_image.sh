#!/usr/bin/env bash
# Makes a small image archive from programs of this machine, with umoci and skopeo.
#   make_image.sh ARCHIVE [OPTION]... [PROGRAM]...
#     --format FORMAT      oci-archive (default) or docker-archive
#     --tag NAME:TAG       default: test:latest
#     --entrypoint SCRIPT  copied to /usr/local/bin, and made the entry point
#     --cmd WORD, --env NAME=VALUE, --volume PATH   may be repeated
#     --workdir PATH
# The first layer has sh, each PROGRAM (a name in PATH, or a path) and their libraries, with /bin, /sbin,
# /lib and /lib64 as links into /usr. The second has the script and the directories.
set -euo pipefail
umask 022

archive=$(realpath -m "${1:?usage: make_image.sh ARCHIVE [OPTION]... [PROGRAM]...}")
shift
format=oci-archive tag=test:latest script='' directories=(/tmp)
config=(--config.env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin)
while [[ ${1:-} == --* ]]; do
  case $1 in
    --format) format=$2 ;;
    --tag) tag=$2 ;;
    --entrypoint) script=$2 config+=(--config.entrypoint "${2##*/}") ;;
    --cmd | --env) config+=("--config.${1#--}=$2") ;;
    --volume) directories+=("$2") config+=(--config.volume "$2") ;;
    --workdir) directories+=("$2") config+=(--config.workingdir "$2") ;;
    *) echo "make_image.sh: unknown option $1" >&2 && exit 2 ;;
  esac
  shift 2
done

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
for directory in bin sbin lib lib64; do
  mkdir -p "$work/base/usr/$directory"
  ln -s "usr/$directory" "$work/base/$directory"
done
for program in sh "$@"; do
  path=$(type -P "$program") || { echo "make_image.sh: there is no program $program" >&2 && exit 2; }
  install -m 755 "$path" "$work/base/usr/bin/${program##*/}"
  # ldd fails for a script or a static program. Libraries from LD_LIBRARY_PATH go to the usual place.
  while read -r name arrow library _; do
    if [ "$arrow" = '=>' ]; then
      [ "$library" != not ] || { echo "make_image.sh: $program lacks $name" >&2 && exit 2; }
      install -D -m 755 "$library" "$work/base/usr/lib/x86_64-linux-gnu/$name"
    elif [[ $name == /* ]]; then
      install -D -m 755 "$name" "$work/base$name"
    fi
  done < <(ldd "$path" 2>/dev/null)
done
mkdir -p "${directories[@]/#/$work/top}"
[ -z "$script" ] || install -D -m 755 "$script" "$work/top/usr/local/bin/${script##*/}"

# With fixed times, the same files give the same digest.
readonly CREATED=2024-01-01T00:00:00Z
image=$work/layout:image
umoci init --layout "$work/layout"
umoci new --image "$image"
for layer in base top; do
  tar -C "$work/$layer" --sort=name --mtime=$CREATED --owner=0 --group=0 -cf "$work/$layer.tar" .
  umoci raw add-layer --image "$image" --history.created $CREATED "$work/$layer.tar"
done
umoci config --image "$image" --created $CREATED --no-history "${config[@]}"
rm -f "$archive"
skopeo copy --quiet "oci:$image" "$format:$archive:$tag"
