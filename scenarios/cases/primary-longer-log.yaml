# yaml-language-server: $schema=../schema.json
# The primary appends six writes that nobody acknowledges, and dies. Its successor appends two. The
# old primary returns with the longer log, from an older epoch, and truncates it to where that epoch
# ended on the new primary.
format: 1
name: case-primary-longer-log
cluster: { nodes: 3, clients: 6, partitions: 1 }
membership: { interval: 1s, timeout: 500ms, remove-after: never }
replicate: primary
client: { timeout: 500ms }
timeline:
  - { label: load, at: 1s, write: key-1..key-10, expect: ok }
  - { label: cut, at: 5s, cut: { from: node-3, to: [node-1, node-2] }, for: 1s }
  - { label: tail, write: { keys: key-8..key-13, via: node-3, clients: 6 } }
  - { label: dies, crash: node-3, for: 10s }
  - { label: successor, after: 8s, write: { keys: key-20..key-21, via: node-1 }, expect: ok }
  - { label: gone, at: 25s, read: { keys: key-11..key-13, via: node-3, direct: true }, expect: not-found }
  - { label: kept, read: { keys: [key-8, key-20, key-21], via: node-3, direct: true }, expect: value }
check: [acknowledged-writes-survive, replicas-converge, no-stale-read]
