# yaml-language-server: $schema=../../schema.json
# The machine that hosts the classic queue loses power while a client publishes without confirms.
# Documented: a server "can lose persistent messages if it fails before said messages are written to disk"
# (https://github.com/rabbitmq/rabbitmq-website/blob/3263c6f/site/confirms.md).
# Seen: the most recent messages are lost. No other server has a copy.
format: 1
extends: all-power.yaml
timeline:
  - { label: fault, crash: node-1 }
