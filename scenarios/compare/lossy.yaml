# yaml-language-server: $schema=../schema.json
# Links lose some of their messages. Which strategies still converge, and at what cost?

# rejoin compare scenarios/compare/lossy.yaml --sync none,hook-copy,rejoin-sync,merkle,hinted-handoff+merkle --set sync.merkle.period=5s --vary network.loss=0.1%,1%,5%
format: 1
extends: base.yaml
sync: { merkle: { period: 5s } } # the run lasts a minute, so the default of 10 minutes would give no pass
network: { loss: 1% }
timeline:
  - { label: down, at: 20s, crash: node-3 }
  - { label: missed, when: { removed: node-3 }, overwrite: { keys: key-1..key-50, clients: 4 } }
  - { label: back, after: 10s, restart: node-3 }
  # Leaves time for several passes, because some lose messages.
  - { label: settled, after: 20s, read: { keys: key-1..key-50, via: node-3, direct: true } }
