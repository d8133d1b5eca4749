# A retry stores a version of key-3 beside the write that has it in its context. The oracle took
# them for siblings, and denied a stale read. Corrected in commit 978eb662.
format: 1
name: "retry-is-no-sibling"
seed: 525739
cluster: {"nodes": 4, "initial-members": 3, "partitions": 3, "replication": 3, "clients": 9}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "4s"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: "riak"
client: {"timeout": "3s", "try-timeout": "400ms"}
x-store: {"manual-failover": false, "repairs": true, "promotes": false, "durable": false, "causal": true, "preset": true, "replicate": "quorum", "witnesses": {"key-1": "key-29", "key-2": "key-26", "key-3": "key-26", "key-4": "key-30", "key-5": "key-29", "key-6": "key-26"}}
x-procedures: ["power_outage"]
check: ["acknowledged-writes-survive"]
x-expected: {"verdict": "pass", "stale_reads": 1, "missing_reads": 0, "non_owner_reads": 0, "resurrections": 0, "lost_writes": 0, "unavailable_writes": 0}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2"]}, "client": "client-1"}
  - {"write": {"keys": ["key-1"]}, "client": "client-3"}
  - {"loss": "30%", "for": "7s", "may-miss": true}
  - {"crash": {"target": ["node-2"]}}
  - {"after": "2863ms"}
  - {"write": {"keys": ["key-3"]}, "client": "client-2", "background": true}
  - {"write": {"keys": ["key-3"]}, "client": "client-5"}
  - {"crash": {"target": ["node-1", "node-3"]}, "may-miss": true}
  - {"restart": {"target": ["node-2"]}, "may-miss": true}
  - {"restart": {"target": ["node-1", "node-3"]}, "may-miss": true}
  - {"after": "4201ms"}
  - {"read": {"keys": ["key-3"], "via": "node-1", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-3"], "via": "node-2", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-3"], "via": "node-3", "direct": true}, "client": "client-4"}
  - {"delete": {"keys": ["key-3"]}, "client": "client-2"}
  - {"write": {"keys": ["key-4"]}, "client": "client-2", "background": false}
  - {"after": "25010ms"}
  - {"label": "probe", "write": {"keys": ["key-26", "key-29", "key-30"], "clients": 3, "level": "one"}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "clients": 4}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-26", "key-29", "key-30"], "via": "node-4", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-26", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-26", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-26", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 7}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-26", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-26", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-26", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 7}}
