# yaml-language-server: $schema=../../schema.json
# NATS JetStream: a stream on three servers, which sync their files every two minutes.
format: 1
extends: copies.yaml
cluster:
  system:
    folder: ../nats
    program: "nats-server --name {node} --config server.conf"
    client: "python3 ask.py"
    ready: ":4222"
timeline:
  - { label: write, when: { logged: "cluster is stable" } }
  - { label: no-power, after: 130s }
  - { label: keeps, when: { logged: "cluster is stable" } }
  # These steps run alongside those above, and make ask.py log the line that they wait for.
  - { label: await-start, at: 1s, write: { key: await-3, via: node-1 } }
  - { label: power, when: { ended: no-power }, wait: true }
  - { label: await-return, after: 1s, write: { key: await-3, via: node-1 } }
