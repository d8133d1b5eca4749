# yaml-language-server: $schema=../schema.json
# Clients send requests to node-3 while it is cut off. Operations that need a majority fail there, and are
# reported as unanswered.
format: 1
name: case-unanswered
client: { write: quorum, read: quorum }
timeline:
  - { label: first, write: { keys: key-1..key-5 } }
  - { label: cut, at: 5s, partition: [[node-3], [others]] }
  - { label: alone, overwrite: { key: key-1, via: node-3 } }
  - { label: ask, read: { key: key-1, via: node-3 }, expect: unavailable }
  - { label: gone, delete: { key: key-5 } }
  - { label: others, read: { keys: key-4..key-5, via: node-1 } }
check: [no-stale-read]
