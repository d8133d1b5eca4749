# yaml-language-server: $schema=../schema.json
# A test for your own eventually consistent store, with any number of nodes. In each round, nodes
# fail, join or leave while clients change keys, and then the replicas have to agree. Extend it with
# `cluster.system`, as `rejoin init --program` does.
format: 1
cluster:
  clients: 6
nemesis:
  rounds: 5
  tolerates: [kills, partitions]
client: { try-timeout: 3s, timeout: 3s }
# The time that the system gets to recover after each round.
limits: { settle: 70s }
check: [acknowledged-writes-survive, replicas-converge]
