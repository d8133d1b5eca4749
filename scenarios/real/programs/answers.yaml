# yaml-language-server: $schema=../../schema.json
# Checks that a server returns what was written. The files that extend this one choose the server.
format: 1
timeline:
  - { label: write, at: 10s, write: { keys: key-1..key-5, via: node-1 }, expect: ok }
  - { label: answers, read: { keys: key-1..key-5, via: node-1 }, expect: value }
check: [linearizable]
