# Node-1 is restored before node-2 has got any partition. The oracle took node-2 for an owner.
# Corrected in commit 782259cf.
format: 1
name: "restore-forgets-member"
seed: 588201
cluster: {"nodes": 3, "initial-members": 3, "partitions": 3, "replication": 3, "clients": 9, "placement": "zone-aware", "rebalance": "staged"}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "never"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
replicate: {"primary": {"acks": "primary", "fence": true, "diverged": "truncate"}}
client: {"timeout": "3s", "try-timeout": "400ms"}
x-store: {"manual-failover": false, "repairs": false, "promotes": true, "durable": false, "causal": false, "preset": false, "replicate": "primary", "witnesses": {"key-1": "key-29", "key-2": "key-26", "key-3": "key-26", "key-4": "key-30", "key-5": "key-29", "key-6": "key-26"}}
x-procedures: ["lose_nodes", "backup_and_restore"]
check: ["acknowledged-writes-survive"]
x-expected: {"verdict": "fail", "stale_reads": 3, "missing_reads": 6, "non_owner_reads": 16, "resurrections": 0, "lost_writes": 1, "unavailable_writes": 0}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2", "key-3", "key-4"]}, "client": "client-1"}
  - {"write": {"keys": ["key-5"]}, "client": "client-1", "background": true}
  - {"crash": {"target": ["node-2", "node-3"]}}
  - {"force-new-cluster": {"target": ["node-1"]}, "may-miss": true}
  - {"after": "2900ms"}
  - {"restart": {"target": ["node-2", "node-3"], "wipe": true}}
  - {"backup": {"target": ["node-1"]}}
  - {"read": {"keys": ["key-5"]}, "client": "client-4"}
  - {"read": {"keys": ["key-5"]}, "client": "client-4"}
  - {"write": {"keys": ["key-5"]}, "client": "client-1"}
  - {"restore": {"target": ["node-1"]}}
  - {"after": "25010ms"}
  - {"label": "probe", "write": {"keys": ["key-26", "key-29", "key-30"], "clients": 3}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5"], "clients": 5}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-26", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-26", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-26", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 8}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-26", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-26", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-26", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 8}}
