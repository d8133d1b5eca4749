# A cleanup drops a version before its key is written again. The oracle denied the loss, because the
# final reads are current. Corrected in commit 3a3ab8a1.
format: 1
name: "cleanup-before-overwrite"
seed: 607176
cluster: {"nodes": 3, "initial-members": 2, "partitions": 3, "replication": 2, "clients": 9}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "never"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: "full-sync"
client: {"timeout": "3s", "try-timeout": "400ms"}
x-store: {"manual-failover": false, "repairs": false, "promotes": false, "durable": false, "causal": false, "preset": true, "replicate": "quorum", "witnesses": {"key-1": "key-29", "key-2": "key-26", "key-3": "key-26", "key-4": "key-30", "key-5": "key-29", "key-6": "key-26"}}
x-procedures: ["grow_and_shrink", "renumber"]
check: ["replicas-converge"]
x-expected: {"verdict": "pass", "stale_reads": 0, "missing_reads": 1, "non_owner_reads": 0, "resurrections": 0, "lost_writes": 1, "unavailable_writes": 0}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2", "key-3", "key-4"]}, "client": "client-1"}
  - {"write": {"keys": ["key-4", "key-2"]}, "client": "client-1"}
  - {"write": {"keys": ["key-5"]}, "client": "client-1", "background": false}
  - {"partition": [["node-1"], ["node-2", "node-3"]], "for": "4s", "may-miss": true}
  - {"write": {"keys": ["key-6"]}, "client": "client-1", "background": false}
  - {"read": {"keys": ["key-3", "key-1"]}, "client": "client-1"}
  - {"isolate": "node-1", "for": "7s", "may-miss": true}
  - {"join": {"target": ["node-3"]}}
  - {"after": "27010ms"}
  - {"cleanup": ["node-1", "node-2", "node-3"], "may-miss": true}
  - {"leave": {"target": ["node-3"]}}
  - {"read": {"keys": ["key-3", "key-6"], "via": "node-1", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-3", "key-6"], "via": "node-2", "direct": true}, "client": "client-4"}
  - {"write": {"keys": ["key-3", "key-6"]}, "client": "client-1"}
  - {"loss": "5%", "for": "5s", "may-miss": true}
  - {"read": {"keys": ["key-4"], "via": "node-1", "direct": true}}
  - {"move": {"target": ["node-1"]}}
  - {"after": "1896ms"}
  - {"move": {"target": ["node-2"]}}
  - {"read": {"keys": ["key-4"], "via": "node-2", "direct": true}}
  - {"after": "28114ms"}
  - {"label": "probe", "write": {"keys": ["key-26", "key-29", "key-30"], "clients": 3, "level": "one"}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6"], "clients": 6}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 9}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 9}}
