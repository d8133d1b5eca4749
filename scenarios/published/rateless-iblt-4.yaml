# yaml-language-server: $schema=../schema.json
# A rateless IBLT is least efficient for 4 to 8 differences, where it needs about 1.75 coded symbols for each.
format: 1
name: rateless-iblt-4
extends: rateless-iblt-10000.yaml
trials: 2000
timeline:
  - { label: missed, write: { keys: key-1..key-4, clients: 4, via: node-1 } }
measure:
  symbols: { metric: repair-rounds, expect: { mean: 7, within: 4% } }
