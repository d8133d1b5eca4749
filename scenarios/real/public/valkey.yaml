# yaml-language-server: $schema=../../schema.json
# Valkey Cluster 9.1, with three shards of two nodes. A primary that is cut off loses the writes that it
# accepts (cut-in-turn), as documented in https://valkey.io/topics/cluster-tutorial/.
# Install: micromamba create -p ./env -c conda-forge valkey-server=9.1.0
format: 1
extends: builtin:servers/eventual.yaml
cluster:
  nodes: 6
  replication: 2
  system:
    settings: { root: ./env }
    program: >-
      {root}/bin/valkey-server --dir {data} --protected-mode no --cluster-enabled yes
      --cluster-node-timeout 5000 --appendonly yes --appendfsync always
    read: "redis :6379 GET {key}"
    write: "redis :6379 SET {key} {value}"
    remove: "redis :6379 DEL {key}"
    direct-read: "redis :6379 READONLY ; GET {key}"
    not-owner: MOVED
  setup:
    - "{root}/bin/valkey-cli --cluster create {peers:6379} --cluster-replicas 1 --cluster-yes"
    - { on: nodes, run: "{root}/bin/valkey-cli role", output: "master|connected", retries: 20 }
nemesis:
  tolerates: [kills, cluster-kills, power-loss, cluster-power-loss, stops, pauses, partitions]
incidents: standard
