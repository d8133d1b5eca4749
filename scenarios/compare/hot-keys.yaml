# yaml-language-server: $schema=../schema.json
# When a node returns, 90% of reads go to twenty keys. Which strategy repairs those keys first?

# rejoin compare scenarios/compare/hot-keys.yaml --sync none,rejoin-sync,merkle,read-repair,read-repair+merkle --vary timeline.asked.workload.popularity.hot.share=10%,50%,90%
format: 1
extends: base.yaml
# Repairs run one partition at a time over a slow link. They take seconds, so their order matters.
cluster: { partitions: 64 }
network: { latency-by-purpose: { repair: 20ms } }
fetch: { in-flight: 1 }
client: { read: one } # a quorum read would hide a stale replica
timeline:
  - { label: down, at: 20s, crash: node-3 }
  - { label: missed, when: { removed: node-3 }, overwrite: { keys: key-1..key-200, clients: 4 } }
  - { label: back, after: 10s, restart: node-3 }
  - label: asked
    when: { joined: node-3 }
    workload:
      keys: key-1..key-200
      for: 20s
      clients: 4
      rate: 40/s
      mix: { read: 100% }
      popularity: { hot: { share: 90%, of: 10% } }
check: [acknowledged-writes-survive, no-stale-read-after-repair, replicas-converge]
