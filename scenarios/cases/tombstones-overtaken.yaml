# yaml-language-server: $schema=../schema.json
# Node-3 has lost its data and requests a copy, and node-2's reply takes eight seconds. Meanwhile some of its
# keys are deleted, all owners acknowledge the tombstones, and two seconds later they are collected. Then the
# reply arrives. The rule's delay exists for this case: with 16s, no key comes back.
format: 1
name: case-tombstones-overtaken
extends: base.yaml
tombstones: { rule: all-ack, ack-delay: 2s }
sync: delta-log
fetch: { timeout: 20s, in-flight: 16 }
timeline:
  - { label: slow, at: 5500ms, slow-link: { extra: 4s, from: node-2, to: node-3, one-way: true }, for: 8s }
  - { label: wipe, at: 6s, restart: { target: node-3, wipe: data } }
  - { label: forget, at: 11s, delete: { keys: key-1..key-30, via: node-1, clients: 4 } }
  - { label: look, at: 40s, read: { keys: key-1..key-40, clients: 4 } }
check: [no-resurrection]
expect: { violates: [no-resurrection] }
