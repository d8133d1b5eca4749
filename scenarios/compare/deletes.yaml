# yaml-language-server: $schema=../schema.json
# Keys are deleted while a node that holds them is away. Under which strategies do they come back?

# rejoin compare scenarios/compare/deletes.yaml --sync none,hook-copy,rejoin-sync,merkle,hinted-handoff+merkle --vary timeline.back.after=10s,60s,300s
format: 1
extends: base.yaml
tombstones: { rule: grace, grace: 120s } # shorter than the longest outage to try
timeline:
  - { label: down, at: 20s, crash: node-3 }
  - { label: gone, when: { removed: node-3 }, delete: { keys: key-1..key-50, clients: 4 } }
  - { label: back, after: 10s, restart: node-3 }
  - { label: settled, when: { quiet: 5s }, read: { keys: key-1..key-50, clients: 4 } }
check: [acknowledged-writes-survive, no-resurrection, no-stale-read, no-stale-read-after-repair, replicas-converge]
expect: { vacuous: [no-stale-read-after-repair] }
