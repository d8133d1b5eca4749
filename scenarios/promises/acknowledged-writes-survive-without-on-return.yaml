# yaml-language-server: $schema=../schema.json
# Keys are overwritten during an undetected outage of node-3. Then node-1 and node-2 in turn lose their data
# and stay members. Returning nodes are not repaired, and the next pass comes too late, so no node has the
# acknowledged writes.
format: 1
name: promise-acknowledged-writes-survive-without-on-return
extends: base.yaml
sync: { merkle: { on-return: false, period: 10m } }
timeline:
  - { label: crash-3, at: 4s, crash: node-3, for: 2s }
  - { label: missed, overwrite: { keys: key-1..key-40, clients: 4 } }
  - { label: read-3, at: 16s, read: { keys: key-1..key-40, via: node-3, direct: true, clients: 4 } }
  - { label: wipe-1, restart: { target: node-1, wipe: data } }
  - { label: wipe-2, at: 26s, restart: { target: node-2, wipe: data } }
  - { label: read-2, at: 36s, read: { keys: key-1..key-40, via: node-2, direct: true, clients: 4 } }
check: [acknowledged-writes-survive]
expect: { violates: [acknowledged-writes-survive] }
