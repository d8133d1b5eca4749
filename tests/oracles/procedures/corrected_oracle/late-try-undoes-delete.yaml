# A late try of a write undoes the delete of key-3, and then its owner leaves. The oracle counted
# only the loss of key-4. Corrected in commit 5c3c144a.
format: 1
name: "late-try-undoes-delete"
seed: 626755
cluster: {"nodes": 3, "initial-members": 3, "partitions": 3, "replication": 1, "clients": 9, "placement": "rendezvous"}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "never"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: [{"range": {"period": "7d", "on-return": false}}]
versions: "none"
client: {"write": "quorum", "read": "quorum", "timeout": "3s", "try-timeout": "400ms"}
x-store: {"manual-failover": false, "repairs": true, "promotes": false, "durable": false, "causal": false, "preset": false, "replicate": "quorum", "witnesses": {"key-1": "key-29", "key-2": "key-26", "key-3": "key-26", "key-4": "key-30", "key-5": "key-29", "key-6": "key-26"}}
x-procedures: ["renumber", "lose_nodes", "drain"]
check: ["replicas-converge", "no-resurrection"]
x-expected: {"verdict": "fail", "stale_reads": 0, "missing_reads": 3, "non_owner_reads": 7, "resurrections": 0, "lost_writes": 2, "unavailable_writes": 0}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2"]}, "client": "client-1"}
  - {"after": "100ms"}
  - {"read": {"keys": ["key-1", "key-2"], "via": "node-1", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2"], "via": "node-2", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2"], "via": "node-3", "direct": true}}
  - {"read": {"keys": ["key-2"], "via": "node-1", "direct": true}}
  - {"delete": {"keys": ["key-2", "key-1"]}, "client": "client-2"}
  - {"move": {"target": ["node-3"]}}
  - {"write": {"keys": ["key-3"]}, "client": "client-2", "background": false}
  - {"write": {"keys": ["key-4"]}, "client": "client-2", "background": false}
  - {"read": {"keys": ["key-1"], "via": "node-2", "direct": true}}
  - {"partition": [["node-2"], ["node-1", "node-3"]], "for": "8s", "may-miss": true}
  - {"read": {"keys": ["key-4", "key-1"], "via": "node-1", "direct": true}}
  - {"read": {"keys": ["key-2"], "via": "node-3", "direct": true}}
  - {"cut": {"from": "node-3", "to": ["node-1", "node-2"]}, "for": "3s", "may-miss": true}
  - {"write": {"keys": ["key-5"]}, "client": "client-1", "background": true}
  - {"loss": "5%", "for": "1s", "may-miss": true}
  - {"read": {"keys": ["key-3"]}, "client": "client-2"}
  - {"crash": {"target": ["node-2"]}}
  - {"read": {"keys": ["key-3"], "via": "node-1", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-3"], "via": "node-3", "direct": true}, "client": "client-4"}
  - {"delete": {"keys": ["key-3"]}, "client": "client-2"}
  - {"remove": {"target": ["node-2"]}}
  - {"after": "28010ms"}
  - {"leave": {"target": ["node-3"]}}
  - {"when": {"halted": "node-3"}}
  - {"read": {"keys": ["key-5"], "via": "node-1", "direct": true}, "client": "client-4"}
  - {"write": {"keys": ["key-5"]}, "client": "client-2"}
  - {"after": "835ms"}
  - {"restart": {"target": ["node-3"]}}
  - {"read": {"keys": ["key-3", "key-1"], "via": "node-1", "direct": true}}
  - {"after": "25010ms"}
  - {"label": "probe", "write": {"keys": ["key-26", "key-29", "key-30"], "clients": 3, "level": "one"}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5"], "clients": 5}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-26", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-26", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-26", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 8}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-26", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 8}}
