# After all nodes have moved, a write reaches only node-2, whose disk is then replaced. The oracle
# denied the loss. Corrected in commit ac3b1cd8.
format: 1
name: "moves-leave-one-copy"
seed: 710591
cluster: {"nodes": 3, "initial-members": 3, "partitions": 1, "replication": 3, "clients": 9}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "never"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: [{"delta-log": {"period": "3s"}}]
versions: "version-vector"
client: {"write": "one", "read": "one", "timeout": "3s", "try-timeout": "400ms"}
topology: {"sites": {"east": ["node-1"], "west": ["node-2"], "north": ["node-3"]}, "links": [{"between": ["east", "west"], "latency": "5ms"}, {"between": ["west", "north"], "latency": "5ms"}, {"between": ["north", "east"], "latency": "5ms"}]}
x-store: {"manual-failover": false, "repairs": true, "promotes": false, "durable": true, "causal": true, "preset": false, "replicate": "quorum", "witnesses": {"key-1": "key-30", "key-2": "key-30", "key-3": "key-30", "key-4": "key-30", "key-5": "key-30", "key-6": "key-30"}}
x-procedures: ["renumber", "replace_disk"]
check: ["acknowledged-writes-survive"]
x-expected: {"verdict": "fail", "stale_reads": 1, "missing_reads": 0, "non_owner_reads": 0, "resurrections": 0, "lost_writes": 1, "unavailable_writes": 0}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2", "key-3", "key-4"]}, "client": "client-2"}
  - {"read": {"keys": ["key-1"], "via": "node-1", "direct": true}}
  - {"write": {"keys": ["key-4", "key-1"]}, "client": "client-2"}
  - {"move": {"target": ["node-3"]}}
  - {"move": {"target": ["node-2"]}}
  - {"move": {"target": ["node-1"]}}
  - {"write": {"keys": ["key-2"]}, "client": "client-2"}
  - {"write": {"keys": ["key-5"]}, "client": "client-2", "background": true}
  - {"after": "740ms"}
  - {"write": {"keys": ["key-6"]}, "client": "client-1", "background": true}
  - {"read": {"keys": ["key-4"]}, "client": "client-1"}
  - {"crash": {"target": ["node-2"]}}
  - {"write": {"keys": ["key-4", "key-6"]}, "client": "client-1"}
  - {"restart": {"target": ["node-2"], "wipe": true}}
  - {"after": "25010ms"}
  - {"label": "probe", "write": {"keys": ["key-30"], "clients": 1, "level": "one"}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6"], "clients": 6}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-1", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-2", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-3", "direct": true, "clients": 7}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-1", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-2", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-3", "direct": true, "clients": 7}}
