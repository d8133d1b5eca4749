# A write of key-6 has a later write in its context. The checkers did not order it after that
# write's predecessors. Corrected in commit d17e8050.
format: 1
name: "order-through-context"
seed: 490003
cluster: {"nodes": 3, "initial-members": 2, "partitions": 1, "replication": 2, "clients": 9, "placement": "jump"}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "never"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: "version-vectors"
client: {"timeout": "3s", "try-timeout": "400ms"}
topology: {"sites": {"east": ["node-1"], "west": ["node-2"], "north": ["node-3"]}, "links": [{"between": ["east", "west"], "latency": "5ms"}, {"between": ["west", "north"], "latency": "5ms"}, {"between": ["north", "east"], "latency": "5ms"}]}
x-store: {"manual-failover": false, "repairs": false, "promotes": false, "durable": false, "causal": true, "preset": true, "replicate": "quorum", "witnesses": {"key-1": "key-30", "key-2": "key-30", "key-3": "key-30", "key-4": "key-30", "key-5": "key-30", "key-6": "key-30"}}
x-procedures: ["grow_and_shrink", "rolling_restart", "renumber"]
check: ["acknowledged-writes-survive"]
x-expected: {"verdict": "pass", "stale_reads": 2, "missing_reads": 1, "non_owner_reads": 17, "resurrections": 0, "lost_writes": 0, "unavailable_writes": 0}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2"]}, "client": "client-1"}
  - {"write": {"keys": ["key-3"]}, "client": "client-1", "background": true}
  - {"write": {"keys": ["key-3"]}, "client": "client-5"}
  - {"slow-link": {"extra": "50ms..200ms", "to": "node-1"}, "for": "2s", "may-miss": true}
  - {"write": {"keys": ["key-4"]}, "client": "client-1", "background": false}
  - {"read": {"keys": ["key-1"]}, "client": "client-1"}
  - {"cut": {"from": "node-2", "to": ["node-1", "node-3"]}, "for": "4s", "may-miss": true}
  - {"write": {"keys": ["key-5"]}, "client": "client-1", "background": false}
  - {"write": {"keys": ["key-6"]}, "client": "client-6", "background": true}
  - {"write": {"keys": ["key-6"]}, "client": "client-5"}
  - {"cut": {"from": "node-1", "to": ["node-2", "node-3"]}, "for": "2s", "may-miss": true}
  - {"slow-link": {"extra": "1s", "to": "node-2"}, "for": "1s", "may-miss": true}
  - {"write": {"keys": ["key-6", "key-2"]}, "client": "client-1"}
  - {"loss": "30%", "for": "6s", "may-miss": true}
  - {"slow-link": {"extra": "50ms..200ms", "to": "node-1"}, "for": "7s", "may-miss": true}
  - {"read": {"keys": ["key-6", "key-4"], "via": "node-2", "direct": true}}
  - {"join": {"target": ["node-3"]}}
  - {"read": {"keys": ["key-5", "key-6"], "via": "node-1", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-5", "key-6"], "via": "node-2", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-5", "key-6"], "via": "node-3", "direct": true}, "client": "client-4"}
  - {"write": {"keys": ["key-6", "key-5"]}, "client": "client-1"}
  - {"after": "27010ms"}
  - {"cleanup": ["node-1", "node-2", "node-3"], "may-miss": true}
  - {"after": "7762ms"}
  - {"after": "20010ms"}
  - {"restart": {"target": ["node-1"]}}
  - {"restart": {"target": ["node-2"]}}
  - {"restart": {"target": ["node-3"]}}
  - {"read": {"keys": ["key-1"], "via": "node-1", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-1"], "via": "node-2", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-1"], "via": "node-3", "direct": true}, "client": "client-4"}
  - {"delete": {"keys": ["key-1"]}, "client": "client-1"}
  - {"read": {"keys": ["key-1", "key-3"], "via": "node-1", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-1", "key-3"], "via": "node-2", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-1", "key-3"], "via": "node-3", "direct": true}, "client": "client-4"}
  - {"write": {"keys": ["key-1", "key-3"]}, "client": "client-1"}
  - {"after": "20010ms"}
  - {"move": {"target": ["node-3"]}}
  - {"move": {"target": ["node-1"]}}
  - {"move": {"target": ["node-2"]}}
  - {"after": "3079ms"}
  - {"read": {"keys": ["key-3", "key-4"], "via": "node-1", "direct": true}}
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
