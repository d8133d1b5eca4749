# yaml-language-server: $schema=../schema.json
# Node-3 is removed, and its hints are forwarded to the new owners of its partitions. It returns while a hint
# is in flight. The bug: the reply said that the hint was held, but nothing was waiting for that reply any
# more, so node-3 never received the hint.
format: 1
cluster: { nodes: 4, clients: 4, partitions: 16, replication: 3 }
membership: { interval: 1s, timeout: 500ms, failures: 3, join-timeout: 1s }
network: { latency-by-purpose: { repair: { constant: 2s } } }
versions: timestamp
sync: hinted-handoff
client: { write: quorum, read: quorum }
timeline:
  - { label: before, write: { keys: key-1..key-200, clients: 4 } }
  - { label: crash, at: 20s, crash: node-3 }
  - { label: missed, overwrite: { keys: key-1..key-50, clients: 4 } }
  - { label: removed, when: { removed: node-3 } }
  - { label: back, after: 8s, restart: node-3 }
  - { label: later, after: 120s, read: { key: key-1 } }
check: [replicas-converge]
