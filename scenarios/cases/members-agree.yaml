# yaml-language-server: $schema=../schema.json
# Members crash, move, lose their disks, are cut off and return, with overlapping outages. In the end all
# nodes agree on the members, their incarnations and their addresses.
format: 1
name: case-members-agree
extends: base.yaml
cluster: { nodes: 5 }
timeline:
  - { label: crash-5, at: 5s, crash: node-5, for: 10s }
  - { label: wipe-4, at: 8s, restart: { target: node-4, wipe: true } }
  - { label: cut-3, at: 18s, isolate: node-3, for: 6s }
  - { label: move-2, at: 28s, move: node-2 }
  - { label: ask, at: 40s, read: { keys: key-1..key-40, clients: 4 } }
check: [acknowledged-writes-survive, membership-agrees]
