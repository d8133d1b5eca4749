# Removed owners return with empty disks. The oracle forgot their removal, and denied one of the
# losses. Corrected in commit 9a37bfa9.
format: 1
name: "replaced-owners"
seed: 796367
cluster: {"nodes": 5, "initial-members": 5, "partitions": 3, "replication": 1, "clients": 9, "rebalance": "staged"}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "never"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: ["none"]
versions: "timestamp"
client: {"write": "quorum", "read": "one", "timeout": "3s", "try-timeout": "400ms"}
topology: {"sites": {"east": ["node-1", "node-4"], "west": ["node-2", "node-5"], "north": ["node-3"]}, "links": [{"between": ["east", "west"], "latency": "5ms"}, {"between": ["west", "north"], "latency": "5ms"}, {"between": ["north", "east"], "latency": "5ms"}]}
x-store: {"manual-failover": false, "repairs": false, "promotes": false, "durable": true, "causal": false, "preset": false, "replicate": "quorum", "witnesses": {"key-1": "key-29", "key-2": "key-26", "key-3": "key-26", "key-4": "key-30", "key-5": "key-29", "key-6": "key-26"}}
x-procedures: ["lose_nodes"]
check: ["acknowledged-writes-survive", "replicas-converge"]
x-expected: {"verdict": "fail", "stale_reads": 0, "missing_reads": 3, "non_owner_reads": 88, "resurrections": 0, "lost_writes": 2, "unavailable_writes": 0}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2", "key-3", "key-4"]}, "client": "client-2"}
  - {"after": "100ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-1", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-2", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-3", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-4", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-5", "direct": true}}
  - {"write": {"keys": ["key-5"]}, "client": "client-1", "background": false}
  - {"write": {"keys": ["key-6"]}, "client": "client-1", "background": true}
  - {"write": {"keys": ["key-6"]}, "client": "client-5"}
  - {"crash": {"target": ["node-1", "node-4"]}}
  - {"write": {"keys": ["key-4", "key-1"]}, "client": "client-2"}
  - {"after": "1963ms"}
  - {"remove": {"target": ["node-1", "node-4"]}}
  - {"after": "20010ms"}
  - {"restart": {"target": ["node-1", "node-4"], "wipe": true}}
  - {"read": {"keys": ["key-5", "key-1"], "via": "node-3", "direct": true}}
  - {"after": "25010ms"}
  - {"label": "probe", "write": {"keys": ["key-26", "key-29", "key-30"], "clients": 3, "level": "one"}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6"], "clients": 6}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-4", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-5", "direct": true, "clients": 9}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-4", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-5", "direct": true, "clients": 9}}
