# yaml-language-server: $schema=../../schema.json
# A server crashes, misses 50 messages and returns, with a quorum queue and confirms.
# Documented: a confirmed message "should not be lost as long as at least a majority of RabbitMQ nodes hosting
# the quorum queue are not permanently made unavailable"
# (https://github.com/rabbitmq/rabbitmq-website/blob/0276af6/site/quorum-queues.md).
# Seen: nothing is missing.
format: 1
extends: returning-node.yaml
cluster:
  system:
    settings: { publish: quorum }
