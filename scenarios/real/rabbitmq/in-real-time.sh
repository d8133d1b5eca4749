#!/bin/bash
# in-real-time.sh start-hangs [RUNS]: the servers and faults of found/start-hangs.yaml without rejoin: in real time, on Linux's
# own network. Needs root. As in that run, node-3 reaches node-1 again before it reaches node-2.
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
# The cut is to be silent, as in the scenario: without these, connections would fail after 3 s for want of ARP.
for n in 1 2 3; do
  ip -n node-$n link set eth0 address 02:00:00:00:00:0$n
  for m in 1 2 3; do ip -n node-$n neigh add 10.0.0.$m lladdr 02:00:00:00:00:0$m dev eth0; done
done
power_on
for n in 1 2 3; do starts log-$n || { tail log-$n >&2; exit 1; }; done
{
  ip link set port-3 nomaster
  ip -n node-3 neigh replace 10.0.0.2 lladdr 02:00:00:00:00:99 dev eth0
  sleep 8
  ip link set port-3 master switch
  sleep $(between 6000 8000)
  ip -n node-3 neigh replace 10.0.0.2 lladdr 02:00:00:00:00:02 dev eth0
} &
sleep 0.5
kill -KILL $(ip netns pids node-2) 2> /dev/null || true # some end with their parent
sleep 0.5
(cd node-2 && server 2) > log-again 2>&1 &
if starts log-again; then
  echo "$1: node-2 has started"
else
  echo "$1: node-2 has not started after two minutes; $(grep -o -m 1 'Global hang.*broken' log-again || tail -n 1 log-again)"
fi
