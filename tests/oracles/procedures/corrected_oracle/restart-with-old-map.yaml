# Only node-5 restarts, with its first map. The oracle took it for an owner of key-4 and key-30,
# which are unavailable, as key-2, key-3 and key-6 are. Corrected in commit 79e5156b.
format: 1
name: "restart-with-old-map"
seed: 564049
cluster: {"nodes": 7, "initial-members": 5, "partitions": 3, "replication": 3, "clients": 9}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "never"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: [{"versioned-merge": {"period": "7d", "on-return": false}}, "hinted-handoff"]
versions: "version-vector"
client: {"write": "quorum", "read": "quorum", "timeout": "6s", "try-timeout": "400ms"}
x-store: {"manual-failover": false, "repairs": true, "promotes": false, "durable": true, "causal": true, "preset": false, "replicate": "quorum", "witnesses": {"key-1": "key-29", "key-2": "key-26", "key-3": "key-26", "key-4": "key-30", "key-5": "key-29", "key-6": "key-26"}}
x-procedures: ["lose_nodes", "power_outage"]
check: ["acknowledged-writes-survive", "no-resurrection"]
x-expected: {"verdict": "fail", "stale_reads": 1, "missing_reads": 0, "non_owner_reads": 12, "resurrections": 1, "lost_writes": 0, "unavailable_writes": 5}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2", "key-3", "key-4"]}, "client": "client-3"}
  - {"after": "100ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-1", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-2", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-3", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-4", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "via": "node-5", "direct": true}}
  - {"delete": {"keys": ["key-3"]}, "client": "client-2"}
  - {"read": {"keys": ["key-2", "key-3"], "via": "node-3", "direct": true}}
  - {"pause": "node-2", "for": "6s", "may-miss": true}
  - {"crash": {"target": ["node-1"]}}
  - {"write": {"keys": ["key-5"]}, "client": "client-1", "background": true}
  - {"delete": {"keys": ["key-2"]}, "client": "client-1"}
  - {"after": "6680ms"}
  - {"remove": {"target": ["node-1"]}}
  - {"join": {"target": ["node-6", "node-7"]}}
  - {"read": {"keys": ["key-4", "key-5"], "via": "node-2", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-4", "key-5"], "via": "node-3", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-4", "key-5"], "via": "node-4", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-4", "key-5"], "via": "node-5", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-4", "key-5"], "via": "node-6", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-4", "key-5"], "via": "node-7", "direct": true}, "client": "client-4"}
  - {"write": {"keys": ["key-4", "key-5"]}, "client": "client-3"}
  - {"read": {"keys": ["key-5"], "via": "node-2", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-5"], "via": "node-3", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-5"], "via": "node-4", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-5"], "via": "node-5", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-5"], "via": "node-6", "direct": true}, "client": "client-4"}
  - {"read": {"keys": ["key-5"], "via": "node-7", "direct": true}, "client": "client-4"}
  - {"delete": {"keys": ["key-5"]}, "client": "client-2"}
  - {"after": "20010ms"}
  - {"cut": {"from": "node-5", "to": ["node-1", "node-2", "node-3", "node-4", "node-6", "node-7"]}, "for": "2s", "may-miss": true}
  - {"partition": [["node-4"], ["node-1", "node-2", "node-3", "node-5", "node-6", "node-7"]], "for": "8s", "may-miss": true}
  - {"pause": "node-4", "for": "5s", "may-miss": true}
  - {"write": {"keys": ["key-6"]}, "client": "client-3", "background": false}
  - {"crash": {"target": ["node-5"]}}
  - {"after": "1000ms"}
  - {"after": "4010ms"}
  - {"crash": {"target": ["node-2", "node-3", "node-4", "node-6", "node-7"]}}
  - {"after": "1425ms"}
  - {"restart": {"target": ["node-5"]}, "may-miss": true}
  - {"after": "26575ms"}
  - {"label": "probe", "write": {"keys": ["key-26", "key-29", "key-30"], "clients": 3, "level": "one"}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6"], "clients": 6}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-4", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-6", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-7", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-5", "direct": true, "clients": 9}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-5", "direct": true, "clients": 9}}
