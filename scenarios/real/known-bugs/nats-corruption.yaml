# yaml-language-server: $schema=../../schema.json
# A server of NATS 2.12.1 whose block files are damaged lacks acknowledged messages for good, although it
# syncs every write. https://github.com/nats-io/nats-server/issues/7549 also reports losses on the others.
format: 1
extends: nats.yaml
cluster: { system: { settings: { sync: always } } }
nemesis:
  tolerates: [kills, power-loss, stops, pauses, partitions, delays, slow-disks, corruption]
