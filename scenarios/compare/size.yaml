# yaml-language-server: $schema=../schema.json
# Ten keys change in data sets of growing size. Does the cost of a strategy follow the data or the difference?

# rejoin compare scenarios/compare/size.yaml --sync rejoin-sync,merkle,digest-list --vary timeline.load.write.keys=key-1..key-100,key-1..key-1000,key-1..key-10000
format: 1
extends: base.yaml
cluster: { partitions: 1 }
timeline:
  - { label: load, write: { keys: key-1..key-300, clients: 4 } }
  - { label: down, when: { quiet: 5s }, crash: node-3 }
  - { label: missed, when: { removed: node-3 }, overwrite: { keys: key-1..key-10, clients: 4 } }
  - { label: back, after: 10s, restart: node-3 }
  - { label: settled, when: { quiet: 5s }, read: { keys: key-1..key-10, via: node-3, direct: true } }
# Two to three times the values for 10,000 keys. A comparison that visits all leaves exceeds the first limit;
# a repair that waits for a timeout exceeds the second.
thresholds:
  - { metric: repair-bytes, of: p90, at-most: 16KiB, sync: merkle }
  - { metric: converged-after-ns, of: p90, at-most: 150ms, sync: [rejoin-sync, merkle] }
