# yaml-language-server: $schema=../../schema.json
# The server that hosts the classic queue is killed while a client publishes without confirms.
# Documented: a server "can lose persistent messages if it fails before said messages are written to disk"
# (https://github.com/rabbitmq/rabbitmq-website/blob/3263c6f/site/confirms.md).
# Seen: the most recent messages are lost, because the server had not written them yet.
format: 1
extends: all-power.yaml
timeline:
  - { label: fault, crash: { target: node-1, of: process } }
