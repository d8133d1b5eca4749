# Removed owners return with empty disks. The oracle forgot their removal, and denied one of the
# losses. Corrected in commit 9a37bfa9.
format: 1
name: "replaced-owners-after-restarts"
seed: 792416
cluster: {"nodes": 5, "initial-members": 5, "partitions": 1, "replication": 1, "clients": 9}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "never"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: ["rejoin-sync"]
versions: "timestamp"
client: {"write": "one", "read": "one", "timeout": "3s", "try-timeout": "400ms"}
x-store: {"manual-failover": false, "repairs": false, "promotes": false, "durable": true, "causal": false, "preset": false, "replicate": "quorum", "witnesses": {"key-1": "key-30", "key-2": "key-30", "key-3": "key-30", "key-4": "key-30", "key-5": "key-30", "key-6": "key-30"}}
x-procedures: ["rolling_restart", "lose_nodes"]
check: ["replicas-converge"]
x-expected: {"verdict": "vacuous", "stale_reads": 0, "missing_reads": 15, "non_owner_reads": 70, "resurrections": 0, "lost_writes": 6, "unavailable_writes": 0}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2", "key-3", "key-4"]}, "client": "client-1"}
  - {"after": "100ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-1", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-2", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-3", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-4", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-5", "direct": true}}
  - {"write": {"keys": ["key-5"]}, "client": "client-1", "background": false}
  - {"restart": {"target": ["node-1"]}}
  - {"write": {"keys": ["key-6"]}, "client": "client-1", "background": false}
  - {"read": {"keys": ["key-6", "key-1"]}, "client": "client-1"}
  - {"restart": {"target": ["node-2"]}}
  - {"restart": {"target": ["node-3"]}}
  - {"restart": {"target": ["node-4"]}}
  - {"restart": {"target": ["node-5"]}}
  - {"write": {"keys": ["key-3", "key-1"]}, "client": "client-1"}
  - {"write": {"keys": ["key-5", "key-6"]}, "client": "client-1"}
  - {"after": "20010ms"}
  - {"crash": {"target": ["node-1", "node-3"]}}
  - {"write": {"keys": ["key-1"]}, "client": "client-1"}
  - {"after": "2775ms"}
  - {"remove": {"target": ["node-1", "node-3"]}}
  - {"after": "20010ms"}
  - {"restart": {"target": ["node-1", "node-3"], "wipe": true}}
  - {"after": "25010ms"}
  - {"label": "probe", "write": {"keys": ["key-30"], "clients": 1, "level": "one"}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6"], "clients": 6}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-1", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-2", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-3", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-4", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-5", "direct": true, "clients": 7}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-1", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-2", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-3", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-4", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-5", "direct": true, "clients": 7}}
