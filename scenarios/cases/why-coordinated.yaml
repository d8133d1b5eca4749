# yaml-language-server: $schema=../schema.json
# Only node-1 has the new value, and it dies. The remaining two are a majority, but both missed the write: one
# was cut off, and one was down.
format: 1
name: why-coordinated
versions: timestamp
timeline:
  - { label: first, write: { key: key-1 } }
  - { label: cut, at: 5s, partition: [[node-2], [node-1]], for: 1s }
  - { label: crash, crash: node-3 }
  - { label: second, overwrite: { key: key-1, via: node-1 } }
  - { label: restart, after: 1s, restart: node-3 }
  - { label: crash-1, after: 1s, crash: node-1 }
  - { label: ask, after: 1s, read: { key: key-1, via: node-3, level: quorum }, expect: value }
  - { label: ask-one, read: { key: key-1, via: node-2, level: one }, expect: value }
check: [linearizable]
expect: { violates: [linearizable] }
