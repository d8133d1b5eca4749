#!/bin/sh
# Run `sh init.sh` in a copy of this folder to write scenario.yaml for `rejoin fuzz`.
seeds=10.0.0.1:7400,10.0.0.2:7400,10.0.0.3:7400
rejoin init --consistency eventual \
  --program "node server.js --name {node} --listen {address}:7400 --data {data} --seeds $seeds" \
  --set cluster.nodes=5 \
  --set cluster.replication=3 \
  --set 'cluster.system.definitely-failed=[default, 503]' \
  --set 'cluster.system.direct-read=GET :7400/keys/{key}?view=local' \
  --set 'cluster.system.owners=GET :7400/keys/{key}?view=owners' \
  --set 'cluster.system.repaired={logged: "caught up"}' \
  --set 'cluster.system.leave=DELETE :7400/members/self'
