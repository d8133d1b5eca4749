# Repairs wait for sources that are down. The generator allowed too little time to settle, so the
# verdict was UNKNOWN. Corrected in commit 5c3c144a.
format: 1
name: "repair-waits-for-dead-source"
seed: 620830
cluster: {"nodes": 4, "initial-members": 4, "partitions": 2, "replication": 3, "clients": 9}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "never"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: [{"range": {"period": "3s"}}]
versions: "none"
client: {"write": "quorum", "read": "quorum", "timeout": "3s", "try-timeout": "400ms"}
x-store: {"manual-failover": false, "repairs": true, "promotes": false, "durable": false, "causal": false, "preset": false, "replicate": "quorum", "witnesses": {"key-1": "key-30", "key-2": "key-29", "key-3": "key-30", "key-4": "key-30", "key-5": "key-30", "key-6": "key-29"}}
x-procedures: ["lose_nodes"]
check: ["acknowledged-writes-survive", "replicas-converge"]
x-expected: {"verdict": "fail", "stale_reads": 5, "missing_reads": 0, "non_owner_reads": 22, "resurrections": 0, "lost_writes": 1, "unavailable_writes": 0}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2", "key-3", "key-4"]}, "client": "client-1"}
  - {"after": "100ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-1", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-2", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-3", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-4", "direct": true}}
  - {"read": {"keys": ["key-1", "key-3"]}, "client": "client-1"}
  - {"write": {"keys": ["key-5"]}, "client": "client-1", "background": false}
  - {"cut": {"from": "node-2", "to": ["node-1", "node-3", "node-4"]}, "for": "6s", "may-miss": true}
  - {"read": {"keys": ["key-4"], "via": "node-4", "direct": true}}
  - {"write": {"keys": ["key-6"]}, "client": "client-1", "background": true}
  - {"crash": {"target": "node-2", "of": "machine"}, "for": "2s", "may-miss": true}
  - {"pause": "node-3", "for": "6s", "may-miss": true}
  - {"read": {"keys": ["key-2"], "via": "node-1", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-2"], "via": "node-2", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-2"], "via": "node-3", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-2"], "via": "node-4", "direct": true}, "client": "client-4"}
  - {"write": {"keys": ["key-2"]}, "client": "client-1"}
  - {"partition": [["node-1"], ["node-2", "node-3", "node-4"]], "for": "4s", "may-miss": true}
  - {"read": {"keys": ["key-1", "key-4"], "via": "node-1", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-1", "key-4"], "via": "node-2", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-1", "key-4"], "via": "node-3", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-1", "key-4"], "via": "node-4", "direct": true}, "client": "client-4"}
  - {"write": {"keys": ["key-1", "key-4"]}, "client": "client-1"}
  - {"crash": {"target": "node-1", "of": "machine"}, "for": "8s", "may-miss": true}
  - {"slow-disk": {"target": "node-4", "factor": 500}, "for": "2s", "may-miss": true}
  - {"after": "6010ms"}
  - {"crash": {"target": ["node-3"]}}
  - {"after": "27000ms"}
  - {"label": "probe", "write": {"keys": ["key-29", "key-30"], "clients": 2, "level": "one"}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6"], "clients": 6}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-4", "direct": true, "clients": 8}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 8}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-29", "key-30"], "via": "node-4", "direct": true, "clients": 8}}
