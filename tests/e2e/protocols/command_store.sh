#!/bin/sh
# command_store.sh get KEY | put KEY VALUE: a store that is its own command-line client, with a file for
# each key. The keys that make a request fail are those of stream_store.py.
file=/data/$2
case $1 in
  put) trouble=$2 && { [ "$trouble" = refusal ] || printf %s "$3" > "$file"; } ;;
  get) case $2 in get-*) trouble=${2#get-} ;; *) trouble='' ;; esac ;;
esac
case $trouble in
  timeout) exec sleep 1000 ;;
  cut) kill -KILL $$ ;;
  refusal) printf '\000garbage\n' && exit 3 ;;
  error) printf '\000garbage\n' && exit 1 ;;
  garbage) printf '\000garbage\n' && exit 0 ;;
esac
[ -e "$file" ] || { echo 'no such key' >&2 && exit 1; }
if [ "$1" = put ]; then
  echo OK
else
  printf 'Key: %s\nValue: %s\n' "$2" "$(cat "$file")"
fi
