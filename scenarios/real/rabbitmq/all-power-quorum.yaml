# yaml-language-server: $schema=../../schema.json
# All machines lose power, with a quorum queue and confirms.
# Documented: a confirmed message "should not be lost as long as at least a majority of RabbitMQ nodes hosting
# the quorum queue are not permanently made unavailable"
# (https://github.com/rabbitmq/rabbitmq-website/blob/0276af6/site/quorum-queues.md).
# Seen: every confirmed message survives.
format: 1
extends: all-power.yaml
cluster:
  system:
    settings: { publish: quorum }
expect:
  violates: []
