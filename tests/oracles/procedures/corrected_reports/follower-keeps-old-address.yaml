# Node-3 moves after a partition. A late request from its old address sent a follower's answers
# there for good. Corrected in commit 45cd26fd.
format: 1
name: "follower-keeps-old-address"
seed: 885606
cluster: {"nodes": 3, "initial-members": 3, "partitions": 3, "replication": 3, "clients": 9}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "never"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: [{"merkle": {"period": "7d", "on-return": false}}]
versions: "hlc"
client: {"write": "quorum", "read": "quorum", "timeout": "3s", "try-timeout": "400ms"}
x-store: {"manual-failover": false, "repairs": true, "promotes": false, "durable": true, "causal": false, "preset": false, "replicate": "quorum", "witnesses": {"key-1": "key-29", "key-2": "key-26", "key-3": "key-26", "key-4": "key-30", "key-5": "key-29", "key-6": "key-26"}}
x-procedures: ["renumber", "drain"]
check: ["replicas-converge"]
x-expected: {"verdict": "pass", "stale_reads": 0, "missing_reads": 0, "non_owner_reads": 0, "resurrections": 0, "lost_writes": 0, "unavailable_writes": 0}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2"]}, "client": "client-1"}
  - {"read": {"keys": ["key-1", "key-2"]}, "client": "client-1"}
  - {"partition": [["node-1"], ["node-2", "node-3"]], "for": "5s", "may-miss": true}
  - {"bandwidth": {"rate": "2KiB", "to": "node-2"}, "for": "7s", "may-miss": true}
  - {"workload": {"keys": ["key-3"], "operations": 1, "mix": {"write": "100%"}, "value-size": "8KiB"}}
  - {"move": {"target": ["node-3"]}}
  - {"after": "2762ms"}
  - {"after": "24248ms"}
  - {"leave": {"target": ["node-1"]}}
  - {"read": {"keys": ["key-1", "key-3"], "via": "node-2", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-1", "key-3"], "via": "node-3", "direct": true}, "client": "client-4"}
  - {"write": {"keys": ["key-3", "key-1"]}, "client": "client-1"}
  - {"read": {"keys": ["key-3", "key-2"]}, "client": "client-1"}
  - {"read": {"keys": ["key-2", "key-3"], "via": "node-2", "direct": true}}
  - {"after": "25010ms"}
  - {"label": "probe", "write": {"keys": ["key-26", "key-29"], "clients": 2, "level": "one"}}
  - {"read": {"keys": ["key-1", "key-2", "key-3"], "clients": 3}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-26", "key-29"], "via": "node-1", "direct": true, "clients": 5}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-26", "key-29"], "via": "node-2", "direct": true, "clients": 5}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-26", "key-29"], "via": "node-3", "direct": true, "clients": 5}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-26", "key-29"], "via": "node-2", "direct": true, "clients": 5}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-26", "key-29"], "via": "node-3", "direct": true, "clients": 5}}
