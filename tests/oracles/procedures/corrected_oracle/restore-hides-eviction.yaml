# A restored node sends writes to one that was evicted. The oracle expected stale keys in the row of
# the evicted node. Corrected in commit 4b81cca2.
format: 1
name: "restore-hides-eviction"
seed: 734438
cluster: {"nodes": 5, "initial-members": 3, "partitions": 3, "replication": 3, "clients": 9, "placement": "zone-aware", "rebalance": "staged"}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "0s"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: ["rateless-iblt"]
versions: "timestamp"
client: {"write": "quorum", "read": "quorum", "timeout": "3s", "try-timeout": "400ms"}
topology: {"sites": {"east": ["node-1", "node-4"], "west": ["node-2", "node-5"], "north": ["node-3"]}, "links": [{"between": ["east", "west"], "latency": "5ms"}, {"between": ["west", "north"], "latency": "5ms"}, {"between": ["north", "east"], "latency": "5ms"}]}
x-store: {"manual-failover": false, "repairs": true, "promotes": false, "durable": true, "causal": false, "preset": false, "replicate": "quorum", "witnesses": {"key-1": "key-29", "key-2": "key-26", "key-3": "key-26", "key-4": "key-30", "key-5": "key-29", "key-6": "key-26"}}
x-procedures: ["replace_disk", "backup_and_restore"]
check: ["acknowledged-writes-survive"]
x-expected: {"verdict": "pass", "stale_reads": 15, "missing_reads": 0, "non_owner_reads": 0, "resurrections": 2, "lost_writes": 0, "unavailable_writes": 0}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2", "key-3", "key-4"]}, "client": "client-1"}
  - {"read": {"keys": ["key-3", "key-4"]}, "client": "client-1"}
  - {"write": {"keys": ["key-5"]}, "client": "client-1", "background": true}
  - {"write": {"keys": ["key-5"]}, "client": "client-5"}
  - {"restart": {"target": ["node-3"], "wipe": true}}
  - {"after": "2086ms"}
  - {"write": {"keys": ["key-6"]}, "client": "client-6", "background": true}
  - {"write": {"keys": ["key-6"]}, "client": "client-5"}
  - {"after": "20010ms"}
  - {"isolate": "node-1", "for": "8s", "may-miss": true}
  - {"read": {"keys": ["key-3", "key-5"], "via": "node-3", "direct": true}}
  - {"backup": {"target": ["node-2"]}}
  - {"read": {"keys": ["key-1", "key-6"], "via": "node-1", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-1", "key-6"], "via": "node-2", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-1", "key-6"], "via": "node-3", "direct": true}, "client": "client-4"}
  - {"write": {"keys": ["key-1", "key-6"]}, "client": "client-1"}
  - {"read": {"keys": ["key-2", "key-4"], "via": "node-1", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-2", "key-4"], "via": "node-2", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-2", "key-4"], "via": "node-3", "direct": true}, "client": "client-4"}
  - {"delete": {"keys": ["key-4", "key-2"]}, "client": "client-1"}
  - {"after": "99ms"}
  - {"restore": {"target": ["node-2"]}}
  - {"after": "32911ms"}
  - {"label": "probe", "write": {"keys": ["key-26", "key-29", "key-30"], "clients": 3, "level": "one"}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6"], "clients": 6}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-4", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-5", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 9}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 9}}
