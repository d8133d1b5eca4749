# Versions of key-3, key-4 and key-5 are only on node-1, which stays down, and node-3 cannot rejoin.
# The oracle denied that all three are unavailable. Corrected in commit 79e5156b.
format: 1
name: "replaced-versions-down"
seed: 566308
cluster: {"nodes": 3, "initial-members": 3, "partitions": 2, "replication": 3, "clients": 9, "placement": "zone-aware", "rebalance": "staged"}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "never"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: ["versioned-merge"]
versions: "dvv"
client: {"write": "one", "read": "one", "timeout": "3s", "try-timeout": "400ms"}
x-store: {"manual-failover": false, "repairs": true, "promotes": false, "durable": true, "causal": true, "preset": false, "replicate": "quorum", "witnesses": {"key-1": "key-30", "key-2": "key-29", "key-3": "key-30", "key-4": "key-30", "key-5": "key-30", "key-6": "key-29"}}
x-procedures: ["lose_nodes", "replace_disk"]
check: ["acknowledged-writes-survive", "replicas-converge"]
x-expected: {"verdict": "fail", "stale_reads": 0, "missing_reads": 3, "non_owner_reads": 0, "resurrections": 0, "lost_writes": 0, "unavailable_writes": 3}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2", "key-3", "key-4"]}, "client": "client-1"}
  - {"write": {"keys": ["key-5"]}, "client": "client-1", "background": false}
  - {"write": {"keys": ["key-6"]}, "client": "client-1", "background": true}
  - {"cut": {"from": "node-1", "to": ["node-2", "node-3"]}, "for": "3s", "may-miss": true}
  - {"write": {"keys": ["key-3", "key-4"]}, "client": "client-1"}
  - {"write": {"keys": ["key-3", "key-4"]}, "client": "client-1"}
  - {"cut": {"from": "node-3", "to": ["node-1", "node-2"]}, "for": "7s", "may-miss": true}
  - {"delete": {"keys": ["key-4"]}, "client": "client-1"}
  - {"slow-disk": {"target": "node-2", "factor": 20}, "for": "1s", "may-miss": true}
  - {"crash": {"target": ["node-1"]}}
  - {"after": "2320ms"}
  - {"after": "8582ms"}
  - {"write": {"keys": ["key-4"]}, "client": "client-1"}
  - {"write": {"keys": ["key-4", "key-3"]}, "client": "client-1"}
  - {"crash": {"target": ["node-3"]}}
  - {"after": "6503ms"}
  - {"restart": {"target": ["node-3"], "wipe": true}, "may-miss": true}
  - {"after": "25010ms"}
  - {"label": "probe", "write": {"keys": ["key-29", "key-30"], "clients": 2, "level": "one"}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6"], "clients": 6}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 8}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 8}}
