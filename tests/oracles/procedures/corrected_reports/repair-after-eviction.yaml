# Node-6 is told to repair between its eviction and the map that gives it partitions again. It
# repaired nothing. Corrected in commit cb4b266b.
format: 1
name: "repair-after-eviction"
seed: 464714
cluster: {"nodes": 6, "initial-members": 6, "partitions": 2, "replication": 3, "clients": 9}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "0s"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: [{"digest-list": {"period": "7d", "on-return": false}}]
versions: "version-vector"
client: {"write": "all", "read": "one", "timeout": "6s", "try-timeout": "400ms"}
topology: {"sites": {"east": ["node-1", "node-4"], "west": ["node-2", "node-5"], "north": ["node-3", "node-6"]}, "links": [{"between": ["east", "west"], "latency": "5ms"}, {"between": ["west", "north"], "latency": "5ms"}, {"between": ["north", "east"], "latency": "5ms"}]}
x-store: {"manual-failover": false, "repairs": true, "promotes": false, "durable": true, "causal": true, "preset": false, "replicate": "quorum", "witnesses": {"key-1": "key-30", "key-2": "key-29", "key-3": "key-30", "key-4": "key-30", "key-5": "key-30", "key-6": "key-29"}}
x-procedures: ["restart_and_repair"]
check: ["no-resurrection"]
x-expected: {"verdict": "pass", "stale_reads": 0, "missing_reads": 0, "non_owner_reads": 47, "resurrections": 0, "lost_writes": 0, "unavailable_writes": 0}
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
  - {"read": {"keys": ["key-2", "key-1"]}, "client": "client-1"}
  - {"crash": {"target": ["node-6"]}}
  - {"write": {"keys": ["key-5"]}, "client": "client-1", "background": false}
  - {"read": {"keys": ["key-2", "key-3"], "via": "node-1", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-2", "key-3"], "via": "node-2", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-2", "key-3"], "via": "node-3", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-2", "key-3"], "via": "node-4", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-2", "key-3"], "via": "node-5", "direct": true}, "client": "client-4"}
  - {"delete": {"keys": ["key-2", "key-3"]}, "client": "client-1"}
  - {"restart": {"target": ["node-6"]}}
  - {"repair": {"target": ["node-6"]}}
  - {"after": "25010ms"}
  - {"label": "probe", "write": {"keys": ["key-29", "key-30"], "clients": 2, "level": "one"}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5"], "clients": 5}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-29", "key-30"], "via": "node-4", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-29", "key-30"], "via": "node-5", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-29", "key-30"], "via": "node-6", "direct": true, "clients": 7}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-29", "key-30"], "via": "node-4", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-29", "key-30"], "via": "node-5", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-29", "key-30"], "via": "node-6", "direct": true, "clients": 7}}
