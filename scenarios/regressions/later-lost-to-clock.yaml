# yaml-language-server: $schema=../schema.json
# During a partition, node-2's clock is an hour ahead. Writes made four seconds later on the other side lose
# to node-2's when the partition heals. They were acknowledged and their client is never informed, so each
# must count as lost.
format: 1
cluster: { nodes: 3, clients: 2, partitions: 1, replication: 3 }
membership: { interval: 1s, timeout: 500ms, failures: 100, join-timeout: 1s }
versions: dvv
conflict: lww
sync: { merkle: { period: 5s } }
client: { write: one, read: one }
timeline:
  - { label: cut, at: 4s, partition: { groups: [[node-2, client-1], [node-1, node-3, client-2]] }, for: 30s }
  - { label: ahead, at: 5s, clock-offset: { target: [node-2, client-1], by: +1h }, for: 3s }
  - { label: first, write: { clients: 1, keys: key-1..key-4, via: node-2 } }
  - { label: second, at: 9s, overwrite: { clients: 2, keys: key-1..key-4, via: node-1 } }
  - { label: end, at: 120s, read: { keys: key-1..key-4 } }
expect: { metrics: { conflicts-lost: { equals: 2 } } }
