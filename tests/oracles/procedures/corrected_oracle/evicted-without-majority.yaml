# Node-2 and node-4 are evicted, and act on their old map. The oracle took them for owners. Key-6 is
# lost, and so is key-29, which only they store. Corrected in commit 79e5156b.
format: 1
name: "evicted-without-majority"
seed: 562985
cluster: {"nodes": 5, "initial-members": 4, "partitions": 2, "replication": 3, "clients": 9}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "0s"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: "anti-entropy"
client: {"timeout": "3s", "try-timeout": "400ms"}
x-store: {"manual-failover": false, "repairs": true, "promotes": false, "durable": false, "causal": false, "preset": true, "replicate": "quorum", "witnesses": {"key-1": "key-30", "key-2": "key-29", "key-3": "key-30", "key-4": "key-30", "key-5": "key-30", "key-6": "key-29"}}
x-procedures: ["grow_and_shrink", "lose_nodes"]
check: ["acknowledged-writes-survive", "no-resurrection"]
x-expected: {"verdict": "fail", "stale_reads": 4, "missing_reads": 7, "non_owner_reads": 17, "resurrections": 1, "lost_writes": 2, "unavailable_writes": 0}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2", "key-3", "key-4"]}, "client": "client-2"}
  - {"after": "100ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-1", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-2", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-3", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-4", "direct": true}}
  - {"write": {"keys": ["key-5"]}, "client": "client-1", "background": true}
  - {"write": {"keys": ["key-5"]}, "client": "client-5"}
  - {"join": {"target": ["node-5"]}}
  - {"after": "20010ms"}
  - {"cleanup": ["node-1", "node-2", "node-3", "node-4", "node-5"], "may-miss": true}
  - {"leave": {"target": ["node-5"]}}
  - {"when": {"halted": "node-5"}}
  - {"after": "6096ms"}
  - {"read": {"keys": ["key-4", "key-2"], "via": "node-4", "direct": true}}
  - {"bandwidth": {"rate": "64B", "to": "node-2"}, "for": "5s", "may-miss": true}
  - {"workload": {"keys": ["key-6"], "operations": 1, "mix": {"write": "100%"}, "value-size": "8KiB"}}
  - {"read": {"keys": ["key-5", "key-3"], "via": "node-4", "direct": true}}
  - {"read": {"keys": ["key-5"], "via": "node-3", "direct": true}}
  - {"slow-link": {"extra": "1s", "to": "node-4"}, "for": "6s", "may-miss": true}
  - {"read": {"keys": ["key-1", "key-2"], "via": "node-1", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-1", "key-2"], "via": "node-2", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-1", "key-2"], "via": "node-3", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-1", "key-2"], "via": "node-4", "direct": true}, "client": "client-4"}
  - {"delete": {"keys": ["key-1", "key-2"]}, "client": "client-3"}
  - {"crash": {"target": ["node-3"]}}
  - {"remove": {"target": ["node-3"]}, "may-miss": true}
  - {"after": "31010ms"}
  - {"label": "probe", "write": {"keys": ["key-29", "key-30"], "clients": 2, "level": "one"}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6"], "clients": 6}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-5", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-4", "direct": true, "clients": 8}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-4", "direct": true, "clients": 8}}
