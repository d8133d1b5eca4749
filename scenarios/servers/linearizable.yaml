# yaml-language-server: $schema=../schema.json
# A test for your own linearizable store, with any number of nodes. In each round, two clients
# compete for a few keys while nodes fail, and read every key after the recovery. Extend it with
# `cluster.system`, as `rejoin init --program` does.
format: 1
extends: eventual.yaml
cluster:
  clients: 2
nemesis: { rounds: 3, keys: 5, reads: 50% }
client: { try-timeout: 1s, timeout: 1s }
check: [linearizable, last-reads-answered]
