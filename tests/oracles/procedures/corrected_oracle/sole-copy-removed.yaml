# Key-6 is written again while its only copy is on node-1, which is down and then removed. The
# oracle denied the loss. Corrected in commit bf7c2c93.
format: 1
name: "sole-copy-removed"
seed: 422805
cluster: {"nodes": 5, "initial-members": 3, "partitions": 1, "replication": 3, "clients": 9, "rebalance": "staged"}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "never"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: [{"range": {"period": "3s"}}]
versions: "timestamp"
client: {"write": "one", "read": "one", "timeout": "3s", "try-timeout": "400ms"}
topology: {"sites": {"east": ["node-1", "node-4"], "west": ["node-2", "node-5"], "north": ["node-3"]}, "links": [{"between": ["east", "west"], "latency": "5ms"}, {"between": ["west", "north"], "latency": "5ms"}, {"between": ["north", "east"], "latency": "5ms"}]}
x-store: {"manual-failover": false, "repairs": true, "promotes": false, "durable": true, "causal": false, "preset": false, "replicate": "quorum", "witnesses": {"key-1": "key-30", "key-2": "key-30", "key-3": "key-30", "key-4": "key-30", "key-5": "key-30", "key-6": "key-30"}}
x-procedures: ["restart_and_repair", "lose_nodes"]
check: ["acknowledged-writes-survive"]
x-expected: {"verdict": "fail", "stale_reads": 0, "missing_reads": 0, "non_owner_reads": 0, "resurrections": 0, "lost_writes": 1, "unavailable_writes": 0}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2", "key-3", "key-4"]}, "client": "client-1"}
  - {"write": {"keys": ["key-5"]}, "client": "client-3", "background": true}
  - {"write": {"keys": ["key-5"]}, "client": "client-5"}
  - {"write": {"keys": ["key-6"]}, "client": "client-2", "background": true}
  - {"cut": {"from": "node-1", "to": ["node-2", "node-3", "node-4", "node-5"]}, "for": "7s", "may-miss": true}
  - {"partition": [["node-1"], ["node-2", "node-3", "node-4", "node-5"]], "for": "2s", "may-miss": true}
  - {"bandwidth": {"rate": "64B", "to": "node-1"}, "for": "1s", "may-miss": true}
  - {"crash": {"target": ["node-3"]}}
  - {"read": {"keys": ["key-2"]}, "client": "client-3"}
  - {"read": {"keys": ["key-3"], "via": "node-2", "direct": true}}
  - {"write": {"keys": ["key-4"]}, "client": "client-1"}
  - {"after": "3762ms"}
  - {"restart": {"target": ["node-3"]}}
  - {"repair": {"target": ["node-3"]}}
  - {"crash": {"target": ["node-1"]}}
  - {"write": {"keys": ["key-4", "key-2"]}, "client": "client-1"}
  - {"write": {"keys": ["key-4", "key-6"]}, "client": "client-3"}
  - {"remove": {"target": ["node-1"]}}
  - {"after": "23248ms"}
  - {"restart": {"target": ["node-1"], "wipe": false}}
  - {"read": {"keys": ["key-6"]}, "client": "client-3"}
  - {"after": "25010ms"}
  - {"label": "probe", "write": {"keys": ["key-30"], "clients": 1, "level": "one"}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6"], "clients": 6}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-1", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-4", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-5", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-2", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-3", "direct": true, "clients": 7}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-2", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-3", "direct": true, "clients": 7}}
