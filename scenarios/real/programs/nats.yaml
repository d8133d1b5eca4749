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
  - { label: write, at: 15s }
  - { label: no-power, after: 130s }
  - { label: keeps, after: 2m } # some elections of 2.9 take long
