# yaml-language-server: $schema=../schema.json
# Loss: 20% of datagrams are lost. Clients, Raft and repairs retry, and no acknowledged write is lost.
format: 1
name: fault-loss
extends: base.yaml
timeline:
  - { label: loss, at: 5s, loss: 20% }
  - { label: more, write: { keys: key-11..key-40, level: quorum } }
expect:
  metrics: { dropped-messages: { at-least: 50 }, lost-writes: { equals: 0 } }
