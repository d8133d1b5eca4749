# A new primary goes on without the delete of key-1. The oracle took the NOT FOUND of node-3, which
# never had the key, for a copy of it. The delete of key-2 is unavailable. Corrected in commit
# 782259cf.
format: 1
name: "undone-delete"
seed: 593529
cluster: {"nodes": 3, "initial-members": 3, "partitions": 1, "replication": 2, "clients": 9, "placement": "ring", "rebalance": "staged"}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "never"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: "postgres"
client: {"timeout": "3s", "try-timeout": "400ms"}
x-store: {"manual-failover": false, "repairs": false, "promotes": true, "durable": false, "causal": false, "preset": true, "replicate": "primary", "witnesses": {"key-1": "key-30", "key-2": "key-30", "key-3": "key-30", "key-4": "key-30", "key-5": "key-30", "key-6": "key-30"}}
x-procedures: ["rolling_restart", "power_outage"]
check: ["acknowledged-writes-survive", "replicas-converge"]
x-expected: {"verdict": "fail", "stale_reads": 2, "missing_reads": 0, "non_owner_reads": 2, "resurrections": 1, "lost_writes": 1, "unavailable_writes": 1}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2"]}, "client": "client-1"}
  - {"after": "100ms"}
  - {"read": {"keys": ["key-1", "key-2"], "via": "node-1", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2"], "via": "node-2", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2"], "via": "node-3", "direct": true}}
  - {"delete": {"keys": ["key-1"]}, "client": "client-1"}
  - {"isolate": "node-1", "for": "8s", "may-miss": true}
  - {"read": {"keys": ["key-1"], "via": "node-2", "direct": true}}
  - {"restart": {"target": ["node-1"]}}
  - {"restart": {"target": ["node-2"]}}
  - {"read": {"keys": ["key-2"]}, "client": "client-4"}
  - {"read": {"keys": ["key-2"]}, "client": "client-4"}
  - {"delete": {"keys": ["key-2"]}, "client": "client-1"}
  - {"read": {"keys": ["key-2", "key-1"]}, "client": "client-1"}
  - {"restart": {"target": ["node-3"]}}
  - {"crash": {"target": ["node-3"]}}
  - {"after": "1000ms"}
  - {"write": {"keys": ["key-3"]}, "client": "client-1", "background": true}
  - {"crash": {"target": ["node-1", "node-2"]}, "may-miss": true}
  - {"after": "1563ms"}
  - {"restart": {"target": ["node-3"]}, "may-miss": true}
  - {"after": "30447ms"}
  - {"label": "probe", "write": {"keys": ["key-30"], "clients": 1}}
  - {"read": {"keys": ["key-1", "key-2", "key-3"], "clients": 3}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-30"], "via": "node-1", "direct": true, "clients": 4}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-30"], "via": "node-2", "direct": true, "clients": 4}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-30"], "via": "node-3", "direct": true, "clients": 4}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-30"], "via": "node-3", "direct": true, "clients": 4}}
