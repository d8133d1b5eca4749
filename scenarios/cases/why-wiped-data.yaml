# yaml-language-server: $schema=../schema.json
# Node-3 loses its data and keeps its identity. Hints restore only missed writes, and it missed none.
format: 1
name: why-wiped-data
versions: timestamp
sync: hinted-handoff
timeline:
  - { label: first, write: { key: key-1 } }
  - { label: wipe, at: 5s, restart: { target: node-3, wipe: data } }
  - { label: ask, when: { quiet: 3s }, read: { key: key-1, via: node-3, direct: true }, expect: not-found }
check: [no-stale-read]
expect: { violates: [no-stale-read] }
