# yaml-language-server: $schema=../schema.json
# Replicas collect expired tombstones at different times, and compare more often than they collect, so they
# receive tombstones that they have already dropped. They drop these again at once, and the exchange ends when
# the last replica has collected.
format: 1
name: case-tombstones-grace-forth-and-back
extends: tombstones-grace-about.yaml
check: [acknowledged-writes-survive, no-resurrection, repair-is-bounded, replicas-converge]
expect:
  metrics:
    tombstones-collected: { at-least: 61, at-most: 100 } # 60 if each copy were collected once
