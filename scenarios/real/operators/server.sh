#!/bin/sh
# A server that only records its version, reloads on SIGHUP and shuts down on SIGTERM.
echo "$1" > /data/version
trap 'echo reloaded > /data/state' HUP
trap 'echo clean > /data/state; exit 0' TERM
while :; do
  sleep 1000 &
  wait $!
done
