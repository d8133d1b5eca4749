# A key is written again while its only copy is on a node that never returns. The oracle denied that
# loss. Corrected in commit 1433a89e.
format: 1
name: "sole-copy-stays-down"
seed: 550936
cluster: {"nodes": 3, "initial-members": 3, "partitions": 2, "replication": 3, "clients": 9, "placement": "ring"}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "never"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: ["merkle", "hinted-handoff"]
versions: "dvv"
client: {"write": "one", "read": "one", "timeout": "3s", "try-timeout": "400ms"}
x-store: {"manual-failover": false, "repairs": true, "promotes": false, "durable": true, "causal": true, "preset": false, "replicate": "quorum", "witnesses": {"key-1": "key-30", "key-2": "key-29", "key-3": "key-30", "key-4": "key-30", "key-5": "key-30", "key-6": "key-29"}}
x-procedures: ["renumber", "lose_nodes"]
check: ["acknowledged-writes-survive"]
x-expected: {"verdict": "fail", "stale_reads": 10, "missing_reads": 1, "non_owner_reads": 0, "resurrections": 0, "lost_writes": 3, "unavailable_writes": 0}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2"]}, "client": "client-2"}
  - {"write": {"keys": ["key-1"]}, "client": "client-2"}
  - {"write": {"keys": ["key-3"]}, "client": "client-1", "background": true}
  - {"write": {"keys": ["key-3"]}, "client": "client-5"}
  - {"move": {"target": ["node-3"]}}
  - {"move": {"target": ["node-2"]}}
  - {"move": {"target": ["node-1"]}}
  - {"read": {"keys": ["key-3", "key-1"]}, "client": "client-1"}
  - {"write": {"keys": ["key-4"]}, "client": "client-6", "background": true}
  - {"write": {"keys": ["key-4"]}, "client": "client-5"}
  - {"after": "20010ms"}
  - {"cut": {"from": "node-3", "to": ["node-1", "node-2"]}, "for": "4s", "may-miss": true}
  - {"write": {"keys": ["key-5"]}, "client": "client-6", "background": true}
  - {"write": {"keys": ["key-5"]}, "client": "client-5"}
  - {"write": {"keys": ["key-6"]}, "client": "client-6", "background": true}
  - {"write": {"keys": ["key-6"]}, "client": "client-5"}
  - {"bandwidth": {"rate": "16B", "to": "node-2"}, "for": "6s", "may-miss": true}
  - {"crash": {"target": "node-1", "of": "machine"}, "for": "2s", "may-miss": true}
  - {"write": {"keys": ["key-3", "key-2"]}, "client": "client-1"}
  - {"crash": {"target": ["node-3"]}}
  - {"write": {"keys": ["key-4", "key-5"]}, "client": "client-1"}
  - {"after": "6156ms"}
  - {"write": {"keys": ["key-6", "key-1"]}, "client": "client-1"}
  - {"after": "25010ms"}
  - {"label": "probe", "write": {"keys": ["key-29", "key-30"], "clients": 2, "level": "one"}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6"], "clients": 6}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 8}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 8}}
