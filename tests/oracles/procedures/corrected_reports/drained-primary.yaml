# Node-1 is drained while the others restart. It was elected primary during its removal, and the
# partition waited for it for good. Corrected in commit f9867bda.
format: 1
name: "drained-primary"
seed: 768023
cluster: {"nodes": 3, "initial-members": 3, "partitions": 2, "replication": 3, "clients": 9, "placement": "ring"}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "4s"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: "kafka"
client: {"timeout": "3s", "try-timeout": "400ms"}
topology: {"sites": {"east": ["node-1"], "west": ["node-2"], "north": ["node-3"]}, "links": [{"between": ["east", "west"], "latency": "5ms"}, {"between": ["west", "north"], "latency": "5ms"}, {"between": ["north", "east"], "latency": "5ms"}]}
x-store: {"manual-failover": false, "repairs": false, "promotes": true, "durable": false, "causal": false, "preset": true, "replicate": "primary", "witnesses": {"key-1": "key-30", "key-2": "key-29", "key-3": "key-30", "key-4": "key-30", "key-5": "key-30", "key-6": "key-29"}}
x-procedures: ["drain", "rolling_restart"]
check: ["acknowledged-writes-survive", "replicas-converge"]
x-expected: {"verdict": "pass", "stale_reads": 0, "missing_reads": 0, "non_owner_reads": 0, "resurrections": 0, "lost_writes": 0, "unavailable_writes": 0}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2", "key-3", "key-4"]}, "client": "client-1"}
  - {"write": {"keys": ["key-2", "key-3"]}, "client": "client-1"}
  - {"read": {"keys": ["key-3"], "via": "node-2", "direct": true}}
  - {"partition": [["node-1"], ["node-2", "node-3"]], "for": "6s", "may-miss": true}
  - {"after": "26010ms"}
  - {"leave": {"target": ["node-1"]}}
  - {"read": {"keys": ["key-1"]}, "client": "client-4"}
  - {"read": {"keys": ["key-1"]}, "client": "client-4"}
  - {"write": {"keys": ["key-1"]}, "client": "client-1"}
  - {"write": {"keys": ["key-5"]}, "client": "client-1", "background": true}
  - {"restart": {"target": ["node-2"]}}
  - {"restart": {"target": ["node-3"]}}
  - {"write": {"keys": ["key-6"]}, "client": "client-1", "background": false}
  - {"read": {"keys": ["key-1", "key-4"]}, "client": "client-4"}
  - {"read": {"keys": ["key-1", "key-4"]}, "client": "client-4"}
  - {"write": {"keys": ["key-1", "key-4"]}, "client": "client-1"}
  - {"after": "25010ms"}
  - {"label": "probe", "write": {"keys": ["key-29", "key-30"], "clients": 2}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6"], "clients": 6}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 8}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 8}}
