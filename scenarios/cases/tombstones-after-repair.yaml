# yaml-language-server: $schema=../schema.json
# A long outage under the rule after-repair. A tombstone of any age is kept until its holder has compared in
# both directions with every other owner, including node-3 once it returns. Then all three collect the
# tombstones, and no key comes back.
format: 1
name: case-tombstones-after-repair
extends: tombstones-grace-above.yaml
tombstones: { rule: after-repair, repair-delay: 10s }
expect:
  violates: []
  metrics:
    tombstones-collected: { at-least: 60, at-most: 1000 }
    resurrections: 0
