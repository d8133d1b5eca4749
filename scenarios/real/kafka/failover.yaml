# yaml-language-server: $schema=../../schema.json
# The partition's leader loses power. When its session has expired, an in-sync replica leads.
format: 1
extends: cluster.yaml
timeline:
  - { label: before, after: 1s, write: key-1..key-10, expect: ok }
  - { label: fault, crash: leader }
  - { label: elected, when: { leader: any } }
  - { label: again, after: 3s, write: { keys: key-11..key-20, every: 500ms } }
  # The consumer, like the producer, may have to time out on the old leader first.
  - { label: reconnect, read: key-1..key-5 }
  - { label: look, read: key-1..key-10, expect: value }
check: [no-stale-read]
