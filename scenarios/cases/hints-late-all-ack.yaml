# yaml-language-server: $schema=../schema.json
# A coordinator that is not an owner stores a hint for an owner that is down, and is then cut off. The owner
# returns and the key is deleted. All owners acknowledge the tombstone, so the rule all-ack collects it
# without asking the hint's holder. The late hint brings the key back.
format: 1
cluster: { nodes: 4, partitions: 1, replication: 3 } # node-1 is not an owner
membership: { failures: 1000 } # no member is removed for an outage
versions: timestamp
tombstones: { rule: all-ack, ack-delay: 5s }
sync: hinted-handoff
client: { write: quorum, read: quorum }
timeline:
  - { label: load, write: key-1 }
  - { label: down, after: 1s, crash: node-3 }
  - { label: change, overwrite: { key: key-1, via: node-1 } }
  - { label: keep, after: 2s, isolate: node-1, for: 40s }
  - { label: back, after: 1s, restart: node-3 }
  - { label: forget, after: 3s, delete: { key: key-1, via: node-2 } }
  - { label: healed, when: { ended: keep } }
  - { label: look, after: 15s, read: { key: key-1, via: node-3, direct: true }, expect: value }
check: [no-resurrection]
expect:
  violates: [no-resurrection]
  metrics:
    tombstones-collected: 3
    hints-delivered: 1
