# A restore takes three keys from node-1, and makes it forget the eviction of node-3. The oracle
# denied the loss of key-2 and key-29, which only node-3 stores. Corrected in commit 74afed96.
format: 1
name: "restore-splits-cluster"
seed: 850483
cluster: {"nodes": 3, "initial-members": 3, "partitions": 2, "replication": 1, "clients": 9, "placement": "rendezvous"}
membership: {"interval": "1s", "timeout": "500ms", "failures": 3, "join-timeout": "3s", "concurrent-checks": true, "join-backoff-max": "2s", "remove-after": "0s"}
raft: {"heartbeat": "250ms", "election": "750ms..1500ms"}
limits: {"step-timeout": "90s", "settle": "3m"}
sync: "garage"
client: {"timeout": "3s", "try-timeout": "400ms"}
topology: {"sites": {"east": ["node-1"], "west": ["node-2"], "north": ["node-3"]}, "links": [{"between": ["east", "west"], "latency": "5ms"}, {"between": ["west", "north"], "latency": "5ms"}, {"between": ["north", "east"], "latency": "5ms"}]}
x-store: {"manual-failover": false, "repairs": true, "promotes": false, "durable": false, "causal": false, "preset": true, "replicate": "quorum", "witnesses": {"key-1": "key-30", "key-2": "key-29", "key-3": "key-30", "key-4": "key-30", "key-5": "key-30", "key-6": "key-29"}}
x-procedures: ["backup_and_restore"]
check: ["acknowledged-writes-survive"]
x-expected: {"verdict": "fail", "stale_reads": 0, "missing_reads": 14, "non_owner_reads": 24, "resurrections": 0, "lost_writes": 5, "unavailable_writes": 0}
timeline:
  - {"after": "3s"}
  - {"write": {"keys": ["key-1", "key-2"]}, "client": "client-1"}
  - {"after": "100ms"}
  - {"read": {"keys": ["key-1", "key-2"], "via": "node-1", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2"], "via": "node-2", "direct": true}}
  - {"read": {"keys": ["key-1", "key-2"], "via": "node-3", "direct": true}}
  - {"write": {"keys": ["key-3"]}, "client": "client-1", "background": true}
  - {"bandwidth": {"rate": "64B", "to": "node-3"}, "for": "5s", "may-miss": true}
  - {"workload": {"keys": ["key-4"], "operations": 1, "mix": {"write": "100%"}, "value-size": "8KiB"}}
  - {"read": {"keys": ["key-2"], "via": "node-3", "direct": true}}
  - {"backup": {"target": ["node-1"]}}
  - {"read": {"keys": ["key-1", "key-4"]}, "client": "client-1"}
  - {"after": "4403ms"}
  - {"restore": {"target": ["node-1"]}}
  - {"after": "25607ms"}
  - {"label": "probe", "write": {"keys": ["key-29", "key-30"], "clients": 2, "level": "one"}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4"], "clients": 4}}
  - {"after": "2s"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 6}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 6}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 6}}
  - {"label": "final", "after": "1ms"}
  - {"after": "1ms"}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-29", "key-30"], "via": "node-1", "direct": true, "clients": 6}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-29", "key-30"], "via": "node-2", "direct": true, "clients": 6}}
  - {"read": {"keys": ["key-1", "key-2", "key-3", "key-4", "key-29", "key-30"], "via": "node-3", "direct": true, "clients": 6}}
