# yaml-language-server: $schema=../schema.json
# Force a new cluster: two of three voters are lost, so there is no quorum. Node-1 becomes a cluster of
# its own, with the keys that it holds.
format: 1
name: fault-force-new-cluster
extends: base.yaml
timeline:
  - { label: lost, at: 5s, crash: [node-2, node-3] }
  - { label: stuck, read: { key: key-1, via: node-1, level: quorum }, expect: unavailable }
  - { label: force, after: 10s, force-new-cluster: node-1 }
  - { label: setting, after: 5s, set: { mode: recovered }, expect: ok }
  - { label: kept, read: { keys: key-1..key-10 }, expect: value }
