# Nodes move while their links are slow. A delayed message from an old address redirected Raft's
# messages for good. Corrected in commit e6fd670f.
format: 1
name: "leader-keeps-old-address"
seed: 551799
cluster: {"nodes": 3, "initial-members": 3, "partitions": 3, "replication": 3, "clients": 9, "rebalance": "staged"}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "never"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
replicate: {"raft": {"reads": "lease", "changes": "joint"}}
client: {"timeout": "3s", "try-timeout": "400ms"}
x-store: {"manual-failover": false, "repairs": false, "promotes": false, "durable": true, "causal": false, "preset": false, "replicate": "raft", "witnesses": {"key-1": "key-29", "key-2": "key-26", "key-3": "key-26", "key-4": "key-30", "key-5": "key-29", "key-6": "key-26"}}
x-procedures: ["renumber"]
check: ["acknowledged-writes-survive"]
x-expected: {"verdict": "pass", "stale_reads": 0, "missing_reads": 0, "non_owner_reads": 0, "resurrections": 0, "lost_writes": 0, "unavailable_writes": 0}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2", "key-3", "key-4"]}, "client": "client-2"}
  - {"delete": {"keys": ["key-1", "key-3"]}, "client": "client-1"}
  - {"write": {"keys": ["key-1", "key-2"]}, "client": "client-1"}
  - {"bandwidth": {"rate": "64B", "to": "node-1"}, "for": "5s", "may-miss": true}
  - {"workload": {"keys": ["key-5"], "operations": 1, "mix": {"write": "100%"}, "value-size": "8KiB"}}
  - {"write": {"keys": ["key-6"]}, "client": "client-2", "background": false}
  - {"bandwidth": {"rate": "64B", "to": "node-3"}, "for": "5s", "may-miss": true}
  - {"move": {"target": ["node-1"]}}
  - {"move": {"target": ["node-2"]}}
  - {"after": "3331ms"}
  - {"move": {"target": ["node-3"]}}
  - {"delete": {"keys": ["key-1", "key-5"]}, "client": "client-1"}
  - {"after": "8081ms"}
  - {"read": {"keys": ["key-1"], "via": "node-2", "direct": true}}
  - {"after": "25010ms"}
  - {"label": "probe", "write": {"keys": ["key-26", "key-29", "key-30"], "clients": 3}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6"], "clients": 6}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 9}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 9}}
