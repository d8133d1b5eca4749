# Writes go past versions that no running node has. The oracle counted them as held. Corrected in
# commit 3a3ab8a1.
format: 1
name: "skipped-versions"
seed: 615378
cluster: {"nodes": 8, "initial-members": 6, "partitions": 2, "replication": 3, "clients": 9, "placement": "rendezvous", "rebalance": "staged"}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "never"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: ["none"]
versions: "hlc"
client: {"write": "quorum", "read": "quorum", "timeout": "6s", "try-timeout": "400ms"}
x-store: {"manual-failover": false, "repairs": false, "promotes": false, "durable": true, "causal": false, "preset": false, "replicate": "quorum", "witnesses": {"key-1": "key-30", "key-2": "key-29", "key-3": "key-30", "key-4": "key-30", "key-5": "key-30", "key-6": "key-29"}}
x-procedures: ["lose_nodes", "rolling_restart"]
check: ["acknowledged-writes-survive"]
x-expected: {"verdict": "pass", "stale_reads": 0, "missing_reads": 0, "non_owner_reads": 44, "resurrections": 0, "lost_writes": 0, "unavailable_writes": 3}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2", "key-3", "key-4"]}, "client": "client-1"}
  - {"after": "100ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-1", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-2", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-3", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-4", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-5", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-6", "direct": true}}
  - {"write": {"keys": ["key-5"]}, "client": "client-1", "background": true}
  - {"write": {"keys": ["key-6"]}, "client": "client-2", "background": true}
  - {"partition": [["node-2"], ["node-1", "node-3", "node-4", "node-5", "node-6", "node-7", "node-8"]], "for": "8s", "may-miss": true}
  - {"write": {"keys": ["key-3", "key-1"]}, "client": "client-1"}
  - {"write": {"keys": ["key-5"]}, "client": "client-2"}
  - {"crash": {"target": ["node-1", "node-5"]}}
  - {"read": {"keys": ["key-5", "key-2"], "via": "node-4", "direct": true}}
  - {"after": "3223ms"}
  - {"after": "8226ms"}
  - {"write": {"keys": ["key-5", "key-2"]}, "client": "client-2"}
  - {"delete": {"keys": ["key-3"]}, "client": "client-2"}
  - {"after": "20010ms"}
  - {"isolate": "node-3", "for": "3s", "may-miss": true}
  - {"restart": {"target": ["node-2"]}}
  - {"after": "4000ms"}
  - {"restart": {"target": ["node-3"]}}
  - {"after": "4000ms"}
  - {"read": {"keys": ["key-2", "key-1"], "via": "node-3", "direct": true}}
  - {"restart": {"target": ["node-4"]}}
  - {"after": "4000ms"}
  - {"restart": {"target": ["node-6"]}}
  - {"after": "4000ms"}
  - {"after": "2693ms"}
  - {"write": {"keys": ["key-1", "key-3"]}, "client": "client-2"}
  - {"read": {"keys": ["key-5", "key-6"]}, "client": "client-1"}
  - {"after": "25010ms"}
  - {"label": "probe", "write": {"keys": ["key-29", "key-30"], "clients": 2, "level": "one"}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6"], "clients": 6}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-5", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-7", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-8", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-4", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-6", "direct": true, "clients": 8}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-4", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-6", "direct": true, "clients": 8}}
