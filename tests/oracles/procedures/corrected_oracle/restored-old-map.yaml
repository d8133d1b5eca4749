# Node-2 acts on the map of its backup, and the oracle took it for an owner. Key-30 is lost, because
# only node-2 stores it. Corrected in commit b055206b.
format: 1
name: "restored-old-map"
seed: 665687
cluster: {"nodes": 3, "initial-members": 3, "partitions": 1, "replication": 2, "clients": 9, "placement": "ring"}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "never"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: "garage"
client: {"timeout": "3s", "try-timeout": "400ms"}
x-store: {"manual-failover": false, "repairs": true, "promotes": false, "durable": false, "causal": false, "preset": true, "replicate": "quorum", "witnesses": {"key-1": "key-30", "key-2": "key-30", "key-3": "key-30", "key-4": "key-30", "key-5": "key-30", "key-6": "key-30"}}
x-procedures: ["power_outage", "lose_nodes", "backup_and_restore"]
check: ["acknowledged-writes-survive"]
x-expected: {"verdict": "fail", "stale_reads": 8, "missing_reads": 4, "non_owner_reads": 6, "resurrections": 2, "lost_writes": 1, "unavailable_writes": 0}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2", "key-3", "key-4"]}, "client": "client-1"}
  - {"after": "100ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-1", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-2", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-3", "direct": true}}
  - {"write": {"keys": ["key-5"]}, "client": "client-1", "background": true}
  - {"bandwidth": {"rate": "64B", "to": "node-1"}, "for": "4s", "may-miss": true}
  - {"workload": {"keys": ["key-6"], "operations": 1, "mix": {"write": "100%"}, "value-size": "8KiB"}}
  - {"crash": {"target": "node-1", "of": "process"}, "for": "3s", "may-miss": true}
  - {"crash": {"target": ["node-3"]}}
  - {"after": "1000ms"}
  - {"read": {"keys": ["key-3"], "via": "node-1", "direct": true}}
  - {"after": "2010ms"}
  - {"crash": {"target": ["node-1", "node-2"]}}
  - {"after": "2031ms"}
  - {"restart": {"target": ["node-3"]}, "may-miss": true}
  - {"restart": {"target": ["node-1", "node-2"]}, "may-miss": true}
  - {"after": "7919ms"}
  - {"crash": {"target": "node-3", "of": "process"}, "for": "1s", "may-miss": true}
  - {"read": {"keys": ["key-6", "key-5"]}, "client": "client-1"}
  - {"read": {"keys": ["key-6", "key-5"], "via": "node-1", "direct": true}}
  - {"crash": {"target": ["node-1"]}}
  - {"remove": {"target": ["node-1"]}}
  - {"after": "21010ms"}
  - {"restart": {"target": ["node-1"], "wipe": true}}
  - {"read": {"keys": ["key-1", "key-4"], "via": "node-1", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-1", "key-4"], "via": "node-2", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-1", "key-4"], "via": "node-3", "direct": true}, "client": "client-4"}
  - {"delete": {"keys": ["key-1", "key-4"]}, "client": "client-1"}
  - {"bandwidth": {"rate": "2KiB", "to": "node-2"}, "for": "5s", "may-miss": true}
  - {"bandwidth": {"rate": "16B", "to": "node-2"}, "for": "5s", "may-miss": true}
  - {"read": {"keys": ["key-3", "key-6"], "via": "node-1", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-3", "key-6"], "via": "node-2", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-3", "key-6"], "via": "node-3", "direct": true}, "client": "client-4"}
  - {"write": {"keys": ["key-6", "key-3"]}, "client": "client-1"}
  - {"read": {"keys": ["key-4", "key-6"], "via": "node-3", "direct": true}}
  - {"backup": {"target": ["node-2"]}}
  - {"after": "4799ms"}
  - {"restore": {"target": ["node-2"]}}
  - {"read": {"keys": ["key-6", "key-3"]}, "client": "client-1"}
  - {"read": {"keys": ["key-1", "key-5"]}, "client": "client-1"}
  - {"after": "25211ms"}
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
