# A version of key-3 is only on the evicted node-1, and is replaced before that is an owner again.
# The oracle denied the loss. Corrected in commit efdbe451.
format: 1
name: "copy-on-evicted-node"
seed: 868255
cluster: {"nodes": 5, "initial-members": 5, "partitions": 2, "replication": 2, "clients": 9, "placement": "jump"}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "0s"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: "sync-manager"
client: {"timeout": "3s", "try-timeout": "400ms"}
x-store: {"manual-failover": false, "repairs": false, "promotes": false, "durable": false, "causal": false, "preset": true, "replicate": "quorum", "witnesses": {"key-1": "key-30", "key-2": "key-29", "key-3": "key-30", "key-4": "key-30", "key-5": "key-30", "key-6": "key-29"}}
x-procedures: ["rolling_restart"]
check: ["acknowledged-writes-survive", "replicas-converge"]
x-expected: {"verdict": "fail", "stale_reads": 2, "missing_reads": 2, "non_owner_reads": 62, "resurrections": 0, "lost_writes": 1, "unavailable_writes": 0}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2"]}, "client": "client-2"}
  - {"after": "100ms"}
  - {"read": {"keys": ["key-1", "key-2"], "via": "node-1", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2"], "via": "node-2", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2"], "via": "node-3", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2"], "via": "node-4", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2"], "via": "node-5", "direct": true}}
  - {"write": {"keys": ["key-2", "key-1"]}, "client": "client-2"}
  - {"partition": [["node-5"], ["node-1", "node-2", "node-3", "node-4"]], "for": "2s", "may-miss": true}
  - {"write": {"keys": ["key-3"]}, "client": "client-2", "background": true}
  - {"read": {"keys": ["key-2", "key-3"]}, "client": "client-1"}
  - {"slow-link": {"extra": "50ms..200ms", "to": "node-5"}, "for": "5s", "may-miss": true}
  - {"pause": "node-1", "for": "6s", "may-miss": true}
  - {"read": {"keys": ["key-3"], "via": "node-1", "direct": true}}
  - {"read": {"keys": ["key-1", "key-3"], "via": "node-1", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-1", "key-3"], "via": "node-2", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-1", "key-3"], "via": "node-3", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-1", "key-3"], "via": "node-4", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-1", "key-3"], "via": "node-5", "direct": true}, "client": "client-4"}
  - {"write": {"keys": ["key-3", "key-1"]}, "client": "client-2"}
  - {"loss": "30%", "for": "2s", "may-miss": true}
  - {"read": {"keys": ["key-3", "key-1"]}, "client": "client-2"}
  - {"after": "6010ms"}
  - {"restart": {"target": ["node-1"]}}
  - {"after": "1000ms"}
  - {"restart": {"target": ["node-2"]}}
  - {"after": "1000ms"}
  - {"write": {"keys": ["key-4"]}, "client": "client-3", "background": false}
  - {"write": {"keys": ["key-5"]}, "client": "client-6", "background": true}
  - {"write": {"keys": ["key-5"]}, "client": "client-5"}
  - {"restart": {"target": ["node-3"]}}
  - {"after": "1000ms"}
  - {"restart": {"target": ["node-4"]}}
  - {"after": "1000ms"}
  - {"restart": {"target": ["node-5"]}}
  - {"after": "1000ms"}
  - {"write": {"keys": ["key-6"]}, "client": "client-6", "background": true}
  - {"write": {"keys": ["key-6"]}, "client": "client-5"}
  - {"read": {"keys": ["key-5", "key-6"], "via": "node-1", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-5", "key-6"], "via": "node-2", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-5", "key-6"], "via": "node-3", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-5", "key-6"], "via": "node-4", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-5", "key-6"], "via": "node-5", "direct": true}, "client": "client-4"}
  - {"write": {"keys": ["key-6", "key-5"]}, "client": "client-3"}
  - {"after": "25010ms"}
  - {"label": "probe", "write": {"keys": ["key-29", "key-30"], "clients": 2, "level": "one"}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6"], "clients": 6}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-4", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-5", "direct": true, "clients": 8}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-4", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-5", "direct": true, "clients": 8}}
