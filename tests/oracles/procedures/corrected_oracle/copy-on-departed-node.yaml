# A write is only on node-1, which has left but still answers. The oracle denied the loss. Corrected
# in commit efdbe451.
format: 1
name: "copy-on-departed-node"
seed: 864176
cluster: {"nodes": 3, "initial-members": 3, "partitions": 3, "replication": 2, "clients": 9}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "never"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: [{"range": {"period": "7d", "on-return": false}}, "hinted-handoff"]
versions: "none"
client: {"write": "quorum", "read": "quorum", "timeout": "3s", "try-timeout": "400ms"}
topology: {"sites": {"east": ["node-1"], "west": ["node-2"], "north": ["node-3"]}, "links": [{"between": ["east", "west"], "latency": "5ms"}, {"between": ["west", "north"], "latency": "5ms"}, {"between": ["north", "east"], "latency": "5ms"}]}
x-store: {"manual-failover": false, "repairs": true, "promotes": false, "durable": false, "causal": false, "preset": false, "replicate": "quorum", "witnesses": {"key-1": "key-29", "key-2": "key-26", "key-3": "key-26", "key-4": "key-30", "key-5": "key-29", "key-6": "key-26"}}
x-procedures: ["drain", "power_outage"]
check: ["acknowledged-writes-survive", "replicas-converge"]
x-expected: {"verdict": "fail", "stale_reads": 0, "missing_reads": 4, "non_owner_reads": 6, "resurrections": 0, "lost_writes": 1, "unavailable_writes": 1}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2"]}, "client": "client-3"}
  - {"after": "100ms"}
  - {"read": {"keys": ["key-1", "key-2"], "via": "node-1", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2"], "via": "node-2", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2"], "via": "node-3", "direct": true}}
  - {"read": {"keys": ["key-2"], "via": "node-1", "direct": true}}
  - {"write": {"keys": ["key-3"]}, "client": "client-2", "background": true}
  - {"isolate": "node-3", "for": "4s", "may-miss": true}
  - {"read": {"keys": ["key-1", "key-2"]}, "client": "client-1"}
  - {"leave": {"target": ["node-1"]}}
  - {"when": {"halted": "node-1"}}
  - {"after": "2417ms"}
  - {"restart": {"target": ["node-1"]}}
  - {"partition": [["node-2"], ["node-1", "node-3"]], "for": "5s", "may-miss": true}
  - {"pause": "node-2", "for": "1s", "may-miss": true}
  - {"crash": {"target": ["node-3"]}}
  - {"after": "2285ms"}
  - {"write": {"keys": ["key-4"]}, "client": "client-3", "background": true}
  - {"read": {"keys": ["key-2"], "via": "node-2", "direct": true}}
  - {"crash": {"target": ["node-2"]}, "may-miss": true}
  - {"restart": {"target": ["node-3"]}, "may-miss": true}
  - {"write": {"keys": ["key-5"]}, "client": "client-6", "background": true}
  - {"write": {"keys": ["key-5"]}, "client": "client-5"}
  - {"write": {"keys": ["key-6"]}, "client": "client-2", "background": false}
  - {"after": "27725ms"}
  - {"label": "probe", "write": {"keys": ["key-26", "key-29", "key-30"], "clients": 3, "level": "one"}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6"], "clients": 6}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 9}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 9}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-5", "key-6", "key-26", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 9}}
