# Node-2 drops a partition and then owns it again. The oracle took it for an owner throughout, and
# denied a loss. Corrected in commit 782259cf.
format: 1
name: "owner-again-after-cleanup"
seed: 595816
cluster: {"nodes": 4, "initial-members": 2, "partitions": 3, "replication": 2, "clients": 9}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "never"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: "version-vectors"
client: {"timeout": "3s", "try-timeout": "400ms"}
x-store: {"manual-failover": false, "repairs": false, "promotes": false, "durable": false, "causal": true, "preset": true, "replicate": "quorum", "witnesses": {"key-1": "key-29", "key-2": "key-26", "key-3": "key-26", "key-4": "key-30", "key-5": "key-29", "key-6": "key-26"}}
x-procedures: ["renumber", "grow_and_shrink"]
check: ["acknowledged-writes-survive"]
x-expected: {"verdict": "fail", "stale_reads": 0, "missing_reads": 6, "non_owner_reads": 16, "resurrections": 0, "lost_writes": 1, "unavailable_writes": 0}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2", "key-3", "key-4"]}, "client": "client-2"}
  - {"delete": {"keys": ["key-4", "key-3"]}, "client": "client-2"}
  - {"move": {"target": ["node-2"]}}
  - {"move": {"target": ["node-1"]}}
  - {"after": "405ms"}
  - {"read": {"keys": ["key-2"], "via": "node-2", "direct": true}}
  - {"after": "20010ms"}
  - {"join": {"target": ["node-3", "node-4"]}}
  - {"read": {"keys": ["key-2", "key-4"], "via": "node-1", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-2", "key-4"], "via": "node-2", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-2", "key-4"], "via": "node-3", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-2", "key-4"], "via": "node-4", "direct": true}, "client": "client-4"}
  - {"write": {"keys": ["key-4", "key-2"]}, "client": "client-1"}
  - {"read": {"keys": ["key-3"], "via": "node-1", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-3"], "via": "node-2", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-3"], "via": "node-3", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-3"], "via": "node-4", "direct": true}, "client": "client-4"}
  - {"write": {"keys": ["key-3"]}, "client": "client-2"}
  - {"after": "20010ms"}
  - {"cleanup": ["node-1", "node-2", "node-3", "node-4"], "may-miss": true}
  - {"leave": {"target": ["node-4"]}}
  - {"when": {"halted": "node-4"}}
  - {"read": {"keys": ["key-3", "key-4"], "via": "node-1", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-3", "key-4"], "via": "node-2", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-3", "key-4"], "via": "node-3", "direct": true}, "client": "client-4"}
  - {"write": {"keys": ["key-4", "key-3"]}, "client": "client-1"}
  - {"read": {"keys": ["key-4"]}, "client": "client-1"}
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
