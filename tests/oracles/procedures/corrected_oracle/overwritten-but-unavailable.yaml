# A write goes past a version that is only on nodes that are down. The oracle denied that it stays
# unavailable. Corrected in commit 3a3ab8a1.
format: 1
name: "overwritten-but-unavailable"
seed: 604414
cluster: {"nodes": 5, "initial-members": 5, "partitions": 1, "replication": 3, "clients": 9}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "never"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: "anti-entropy"
client: {"timeout": "3s", "try-timeout": "400ms"}
x-store: {"manual-failover": false, "repairs": true, "promotes": false, "durable": false, "causal": false, "preset": true, "replicate": "quorum", "witnesses": {"key-1": "key-30", "key-2": "key-30", "key-3": "key-30", "key-4": "key-30", "key-5": "key-30", "key-6": "key-30"}}
x-procedures: ["replace_disk", "lose_nodes"]
check: ["acknowledged-writes-survive", "replicas-converge"]
x-expected: {"verdict": "vacuous", "stale_reads": 0, "missing_reads": 10, "non_owner_reads": 34, "resurrections": 0, "lost_writes": 0, "unavailable_writes": 4}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2", "key-3", "key-4"]}, "client": "client-2"}
  - {"after": "100ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-1", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-2", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-3", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-4", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-5", "direct": true}}
  - {"write": {"keys": ["key-4"]}, "client": "client-2"}
  - {"crash": {"target": ["node-2"]}}
  - {"after": "1984ms"}
  - {"restart": {"target": ["node-2"], "wipe": true}}
  - {"after": "20010ms"}
  - {"bandwidth": {"rate": "16B", "to": "node-4"}, "for": "5s", "may-miss": true}
  - {"workload": {"keys": ["key-5"], "operations": 1, "mix": {"write": "100%"}, "value-size": "8KiB"}}
  - {"crash": {"target": ["node-3", "node-4"]}}
  - {"after": "9211ms"}
  - {"read": {"keys": ["key-1"], "via": "node-1", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-1"], "via": "node-2", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-1"], "via": "node-5", "direct": true}, "client": "client-4"}
  - {"delete": {"keys": ["key-1"]}, "client": "client-1"}
  - {"write": {"keys": ["key-6"]}, "client": "client-1", "background": true}
  - {"write": {"keys": ["key-6"]}, "client": "client-5"}
  - {"after": "25010ms"}
  - {"label": "probe", "write": {"keys": ["key-30"], "clients": 1, "level": "one"}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6"], "clients": 6}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-3", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-4", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-1", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-2", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-5", "direct": true, "clients": 7}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-1", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-2", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-5", "direct": true, "clients": 7}}
