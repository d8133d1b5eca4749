# yaml-language-server: $schema=../schema.json
# The datagram with the new value for node-3 is lost. One copy was enough for the client, and nothing repairs
# the others.
format: 1
name: why-lost-message
versions: timestamp
timeline:
  - { label: first, write: { key: key-1 } }
  - { label: loss, at: 5s, loss: { share: 100%, from: node-1, to: node-3, one-way: true }, for: 1s }
  - { label: second, overwrite: { key: key-1, via: node-1 } }
  - { label: ask, after: 2s, read: { key: key-1, via: node-3, direct: true }, expect: value }
check: [no-stale-read]
expect: { violates: [no-stale-read] }
