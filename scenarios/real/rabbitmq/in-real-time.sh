#!/bin/bash
# in-real-time.sh start-hangs [RUNS]: the servers and faults of found/start-hangs.yaml without rejoin: in real time, on Linux's
# own network. Needs root. The cut is longer here, by the seconds that Erlang takes to start.
SCENARIOS="start-hangs"
PROGRAMS="/usr/lib/rabbitmq/bin/rabbitmq-server"
source "$(dirname "$0")/../machines.sh"

server() {
  sed "s,/data,$PWD,g; s,/app,$here," "$here/server.sh" > server.sh
  HOME=$PWD on $1 unshare --uts sh -c "hostname node-$1 && exec sh server.sh"
}

# starts LOG: its server has said so within two minutes
starts() { timeout 120 sh -c "until grep -qs 'Server startup complete' $1; do sleep 1; done"; }

echo '127.0.0.1 localhost' >> hosts
power_on
for n in 1 2 3; do starts log-$n || { tail log-$n >&2; exit 1; }; done
unplug 3 $(between 9000 14000) &
sleep 0.5
kill -KILL $(ip netns pids node-2)
sleep 0.5
(cd node-2 && server 2) > log-again 2>&1 &
if starts log-again; then
  echo "$1: node-2 has started"
else
  echo "$1: node-2 has not started after two minutes; $(grep -o -m 1 'Global hang.*broken' log-again || tail -n 1 log-again)"
fi
