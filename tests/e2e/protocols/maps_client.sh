#!/usr/bin/env bash
# maps_client.sh VERB KEY [VALUE]: a command-line client for `shaped_store.py maps`.
words=("DM.${1^^}" client "${@:2}")
request="*${#words[@]}"$'\r\n'
for word in "${words[@]}"; do request+="\$${#word}"$'\r\n'"$word"$'\r\n'; done
exec 3<> /dev/tcp/127.0.0.1/8080 || exit 1
printf %s "$request" >&3
IFS=$' \r\n' read -r -d '' status value _ <&3
case $status in
  -KEY*) echo "error: no such key \`$2\`" >&2 && exit 1 ;;
  -* | '') echo 'error: usage' >&2 && exit 1 ;;
esac
echo Connected.
if [ "$1" = get ]; then echo "Value: $value (${#value} bytes)"; else echo Done.; fi
