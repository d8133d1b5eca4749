# The only tombstone is on a node that stays down, which a read of siblings cannot show. The oracle
# denied the loss. Corrected in commit 6511537c.
format: 1
name: "sole-tombstone-down"
seed: 450752
cluster: {"nodes": 3, "initial-members": 2, "partitions": 2, "replication": 2, "clients": 9, "rebalance": "staged"}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "never"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: ["digest-list"]
versions: "version-vector"
client: {"write": "one", "read": "one", "timeout": "3s", "try-timeout": "400ms"}
topology: {"sites": {"east": ["node-1"], "west": ["node-2"], "north": ["node-3"]}, "links": [{"between": ["east", "west"], "latency": "5ms"}, {"between": ["west", "north"], "latency": "5ms"}, {"between": ["north", "east"], "latency": "5ms"}]}
x-store: {"manual-failover": false, "repairs": true, "promotes": false, "durable": true, "causal": true, "preset": false, "replicate": "quorum", "witnesses": {"key-1": "key-30", "key-2": "key-29", "key-3": "key-30", "key-4": "key-30", "key-5": "key-30", "key-6": "key-29"}}
x-procedures: ["power_outage"]
check: ["acknowledged-writes-survive", "no-resurrection", "no-stale-read"]
x-expected: {"verdict": "fail", "stale_reads": 3, "missing_reads": 0, "non_owner_reads": 0, "resurrections": 1, "lost_writes": 1, "unavailable_writes": 0}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2"]}, "client": "client-3"}
  - {"write": {"keys": ["key-3"]}, "client": "client-1", "background": true}
  - {"write": {"keys": ["key-3"]}, "client": "client-5"}
  - {"delete": {"keys": ["key-3"]}, "client": "client-3"}
  - {"crash": {"target": ["node-2"]}}
  - {"after": "1000ms"}
  - {"crash": {"target": ["node-1"]}, "may-miss": true}
  - {"restart": {"target": ["node-2"]}, "may-miss": true}
  - {"after": "25010ms"}
  - {"label": "probe", "write": {"keys": ["key-29", "key-30"], "clients": 2, "level": "one"}}
  - {"read": {"keys": ["key-1", "key-2", "key-3"], "clients": 3}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 5}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 5}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 5}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 5}}
