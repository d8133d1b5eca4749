#!/bin/sh
# cluster.sh NUMBER: one primary of a Redis Cluster of three. node-1 also acts as the operator.
set -eu

# Moves key-1 to the next node and leaves its slot in migration, so that the owner answers ASK.
migrate() {
  slot=$(redis-cli cluster keyslot key-1)
  for from in 1 2 3; do
    [ "$(redis-cli -h "node-$from" cluster countkeysinslot "$slot")" = 0 ] || break
  done
  to=$((from % 3 + 1))
  redis-cli -h "node-$to" cluster setslot "$slot" importing "$(redis-cli -h "node-$from" cluster myid)"
  redis-cli -h "node-$from" cluster setslot "$slot" migrating "$(redis-cli -h "node-$to" cluster myid)"
  redis-cli -h "node-$from" migrate "10.0.0.$to" 6379 key-1 0 1000
  redis-cli -h "node-$from" get key-1
}

operate() {
  sleep 1
  redis-cli --cluster create 10.0.0.1:6379 10.0.0.2:6379 10.0.0.3:6379 --cluster-yes > /dev/null
  until redis-cli -c get key-1 | grep -q client; do sleep 1; done
  migrate
}

[ "$1" != 1 ] || operate &
exec redis-server --dir /data --protected-mode no --cluster-enabled yes
