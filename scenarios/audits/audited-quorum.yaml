# yaml-language-server: $schema=../schema.json
# The audits check the disks and the repairs of a quorum store across a crash.
format: 1
name: audited-quorum
cluster: { nodes: 3, partitions: 2 }
membership: { remove-after: never }
versions: timestamp
sync: merkle
client: { write: quorum, read: quorum }
timeline:
  - { at: 1s, write: key-1..key-5 }
  - { at: 3s, crash: node-3, for: 3s }
  - { at: 4s, write: key-6..key-10 }
  - { at: 10s, isolate: leader, for: 8s }
  - { at: 90s, read: key-1..key-10 }
  - { at: 91s, write: key-11 }
limits: { audit: true }
check: [acknowledgements-durable, recovery-complete, repairs-complete, healthy-cluster-serves, writes-resume]
