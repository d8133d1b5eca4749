#!/bin/sh
# A server without a port: it logs its arguments and the signals that it gets, and waits.
echo "started $*"
trap 'echo "$1 got HUP"' HUP
trap 'sleep 2; echo "$1 flushed"; exit 0' TERM
while :; do
  sleep 1000 &
  wait $!
done
