# The last try of a write reaches a new owner, and hides the loss of the version on the removed
# owners. The oracle denied that loss. Corrected in commit c2445ff0.
format: 1
name: "last-try-reaches-new-owner"
seed: 759932
cluster: {"nodes": 4, "initial-members": 4, "partitions": 1, "replication": 1, "clients": 9}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "never"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: ["digest-list"]
versions: "hlc"
client: {"write": "one", "read": "one", "timeout": "3s", "try-timeout": "400ms"}
x-store: {"manual-failover": false, "repairs": true, "promotes": false, "durable": true, "causal": false, "preset": false, "replicate": "quorum", "witnesses": {"key-1": "key-30", "key-2": "key-30", "key-3": "key-30", "key-4": "key-30", "key-5": "key-30", "key-6": "key-30"}}
x-procedures: ["lose_nodes", "restart_and_repair", "rolling_restart"]
check: ["acknowledged-writes-survive"]
x-expected: {"verdict": "fail", "stale_reads": 0, "missing_reads": 5, "non_owner_reads": 42, "resurrections": 0, "lost_writes": 4, "unavailable_writes": 0}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2", "key-3", "key-4"]}, "client": "client-1"}
  - {"after": "100ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-1", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-2", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-3", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-4", "direct": true}}
  - {"read": {"keys": ["key-1"]}, "client": "client-1"}
  - {"write": {"keys": ["key-5"]}, "client": "client-1", "background": true}
  - {"crash": {"target": ["node-3"]}}
  - {"write": {"keys": ["key-1", "key-4"]}, "client": "client-1"}
  - {"remove": {"target": ["node-3"]}}
  - {"write": {"keys": ["key-6"]}, "client": "client-6", "background": true}
  - {"write": {"keys": ["key-6"]}, "client": "client-5"}
  - {"read": {"keys": ["key-1", "key-3"], "via": "node-1", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-1", "key-3"], "via": "node-2", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-1", "key-3"], "via": "node-4", "direct": true}, "client": "client-4"}
  - {"delete": {"keys": ["key-1", "key-3"]}, "client": "client-1"}
  - {"after": "20010ms"}
  - {"slow-link": {"extra": "50ms..200ms", "to": "node-1"}, "for": "8s", "may-miss": true}
  - {"crash": {"target": ["node-4"]}}
  - {"read": {"keys": ["key-4"], "via": "node-1", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-4"], "via": "node-2", "direct": true}, "client": "client-4"}
  - {"write": {"keys": ["key-4"]}, "client": "client-1"}
  - {"restart": {"target": ["node-4"]}}
  - {"repair": {"target": ["node-4"]}}
  - {"after": "2093ms"}
  - {"read": {"keys": ["key-4"], "via": "node-1", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-4"], "via": "node-2", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-4"], "via": "node-4", "direct": true}, "client": "client-4"}
  - {"write": {"keys": ["key-4"]}, "client": "client-1"}
  - {"after": "25917ms"}
  - {"restart": {"target": ["node-1"]}}
  - {"read": {"keys": ["key-3", "key-6"], "via": "node-1", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-3", "key-6"], "via": "node-2", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-3", "key-6"], "via": "node-4", "direct": true}, "client": "client-4"}
  - {"write": {"keys": ["key-6", "key-3"]}, "client": "client-1"}
  - {"restart": {"target": ["node-2"]}}
  - {"restart": {"target": ["node-4"]}}
  - {"after": "25010ms"}
  - {"label": "probe", "write": {"keys": ["key-30"], "clients": 1, "level": "one"}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6"], "clients": 6}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-3", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-1", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-2", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-4", "direct": true, "clients": 7}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-1", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-2", "direct": true, "clients": 7}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-30"], "via": "node-4", "direct": true, "clients": 7}}
