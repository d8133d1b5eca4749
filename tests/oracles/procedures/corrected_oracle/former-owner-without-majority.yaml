# A node restarts without a majority, and serves by an old map. The oracle counted writes as lost
# that are unavailable. Corrected in commit b055206b.
format: 1
name: "former-owner-without-majority"
seed: 683169
cluster: {"nodes": 4, "initial-members": 2, "partitions": 2, "replication": 2, "clients": 9}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "never"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: "sync-manager"
client: {"timeout": "3s", "try-timeout": "400ms"}
x-store: {"manual-failover": false, "repairs": false, "promotes": false, "durable": false, "causal": false, "preset": true, "replicate": "quorum", "witnesses": {"key-1": "key-30", "key-2": "key-29", "key-3": "key-30", "key-4": "key-30", "key-5": "key-30", "key-6": "key-29"}}
x-procedures: ["renumber", "grow_and_shrink", "power_outage"]
check: ["acknowledged-writes-survive"]
x-expected: {"verdict": "pass", "stale_reads": 0, "missing_reads": 6, "non_owner_reads": 0, "resurrections": 0, "lost_writes": 0, "unavailable_writes": 3}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2", "key-3", "key-4"]}, "client": "client-1"}
  - {"write": {"keys": ["key-3", "key-2"]}, "client": "client-2"}
  - {"write": {"keys": ["key-3", "key-2"]}, "client": "client-2"}
  - {"move": {"target": ["node-1"]}}
  - {"join": {"target": ["node-3", "node-4"]}}
  - {"read": {"keys": ["key-1"], "via": "node-2", "direct": true}}
  - {"after": "20010ms"}
  - {"cleanup": ["node-1", "node-2", "node-3", "node-4"], "may-miss": true}
  - {"leave": {"target": ["node-1"]}}
  - {"when": {"halted": "node-1"}}
  - {"after": "57ms"}
  - {"write": {"keys": ["key-5"]}, "client": "client-3", "background": true}
  - {"write": {"keys": ["key-5"]}, "client": "client-5"}
  - {"after": "20010ms"}
  - {"loss": "30%", "for": "7s", "may-miss": true}
  - {"pause": "node-3", "for": "8s", "may-miss": true}
  - {"crash": {"target": ["node-2"]}}
  - {"after": "1000ms"}
  - {"read": {"keys": ["key-2", "key-4"], "via": "node-3", "direct": true}}
  - {"write": {"keys": ["key-6"]}, "client": "client-6", "background": true}
  - {"write": {"keys": ["key-6"]}, "client": "client-5"}
  - {"after": "7010ms"}
  - {"crash": {"target": ["node-3", "node-4"]}}
  - {"restart": {"target": ["node-2"]}, "may-miss": true}
  - {"after": "25010ms"}
  - {"label": "probe", "write": {"keys": ["key-29", "key-30"], "clients": 2, "level": "one"}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6"], "clients": 6}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-4", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 8}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 8}}
