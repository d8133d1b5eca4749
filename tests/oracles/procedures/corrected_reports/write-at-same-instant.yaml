# The delete of key-5 reads its context first, and begins at the instant of another client's
# acknowledgement. The checkers did not order the two. Corrected in commit d17e8050.
format: 1
name: "write-at-same-instant"
seed: 424750
cluster: {"nodes": 3, "initial-members": 3, "partitions": 3, "replication": 3, "clients": 9, "placement": "zone-aware"}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "4s"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: "version-vectors"
client: {"timeout": "3s", "try-timeout": "400ms"}
topology: {"sites": {"east": ["node-1"], "west": ["node-2"], "north": ["node-3"]}, "links": [{"between": ["east", "west"], "latency": "5ms"}, {"between": ["west", "north"], "latency": "5ms"}, {"between": ["north", "east"], "latency": "5ms"}]}
x-store: {"manual-failover": false, "repairs": false, "promotes": false, "durable": false, "causal": true, "preset": true, "replicate": "quorum", "witnesses": {"key-1": "key-29", "key-2": "key-26", "key-3": "key-26", "key-4": "key-30", "key-5": "key-29", "key-6": "key-26"}}
x-procedures: ["backup_and_restore"]
check: ["acknowledged-writes-survive"]
x-expected: {"verdict": "pass", "stale_reads": 7, "missing_reads": 0, "non_owner_reads": 0, "resurrections": 1, "lost_writes": 0, "unavailable_writes": 0}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2", "key-3", "key-4"]}, "client": "client-2"}
  - {"write": {"keys": ["key-5"]}, "client": "client-1", "background": false}
  - {"delete": {"keys": ["key-5", "key-3"]}, "client": "client-2"}
  - {"backup": {"target": ["node-1", "node-2", "node-3"]}}
  - {"read": {"keys": ["key-1"]}, "client": "client-3"}
  - {"restore": {"target": ["node-1", "node-2", "node-3"]}}
  - {"after": "9085ms"}
  - {"after": "25010ms"}
  - {"label": "probe", "write": {"keys": ["key-26", "key-29", "key-30"], "clients": 3, "level": "one"}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5"], "clients": 5}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-26", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-26", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-26", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 8}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-26", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-26", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-26", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 8}}
