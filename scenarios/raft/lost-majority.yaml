# yaml-language-server: $schema=../schema.json
# The only replica of a group loses its disk. Its writes are gone, and the empty replica cannot tell, so
# it never leads: reads get no answer instead of a wrong one.
format: 1
name: raft-lost-majority
cluster: { nodes: 3, partitions: 1, replication: 1 }
replicate: raft
client: { timeout: 2s }
timeline:
  - { label: load, at: 1s, write: { key: key-1 } }
  - { label: wipe, after: 1s, restart: { target: owner(key-1), wipe: true } }
  - { label: look, after: 5s, read: { key: key-1 } }
limits: { core: none, settle: 5s }
check: [acknowledged-writes-survive, last-reads-answered]
expect: { violates: [acknowledged-writes-survive, last-reads-answered] }
