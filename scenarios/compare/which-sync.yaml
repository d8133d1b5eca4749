# yaml-language-server: $schema=../schema.json
# A coordination library says where the data should be, and the application has to get it there.
# Which of the usual designs survives six common incidents, and which of those is the cheapest?

# rejoin compare which-sync
format: 1
cluster: { nodes: 3, partitions: 8, replication: 3 }
membership: { interval: 5s, timeout: 2s, failures: 3 } # A silent node is removed after about 15s.
raft: { heartbeat: 1s, election: 2s..3s }
client: { write: one, read: one }
timeline:
  - { label: load, at: 5s, write: key-1..key-100 }
check: [acknowledged-writes-survive, replicas-converge]

incidents:
  t0-t5:
    timeline:
      - &down { label: down, at: 30s, crash: node-3 }
      - { label: missed, when: { removed: node-3 }, write: { keys: key-101..key-150, via: node-1 } }
      - &back { label: back, at: 62s, restart: node-3 }
      - &end { label: end, at: 150s, wait: true }
  updates:
    timeline:
      - *down
      - { label: missed, when: { removed: node-3 }, overwrite: { keys: key-1..key-50, via: node-1 } }
      - *back
      - *end
  deletes:
    timeline:
      - *down
      - { label: missed, when: { removed: node-3 }, delete: { keys: key-1..key-50, via: node-1 } }
      - *back
      - *end
  # Nobody is removed and nothing restarts, so no hook runs.
  short-cut:
    timeline:
      - { label: cut, at: 62s, isolate: node-3, for: 5s }
      - { label: missed, overwrite: { keys: key-1..key-50, via: node-1 } }
      - *end
  wiped:
    timeline:
      - *down
      - { label: back, at: 62s, restart: { target: node-3, wipe: true } }
      - *end
  # Clients reach both sides. node-3 is removed, but does not learn that until the split ends.
  split:
    timeline:
      - { label: split, at: 30s, partition: [[others], [node-3]], for: 32s }
      - { label: majority, when: { removed: node-3 }, overwrite: { keys: key-1..key-25, via: node-1 } }
      - { label: minority, overwrite: { keys: key-26..key-50, via: node-3 } }
      - *end

candidates:
  hook-copy: hook-copy
  read-repair: { sync: read-repair, versions: timestamp }
  full-sync: full-sync
  version-vectors: version-vectors
  anti-entropy: anti-entropy
  sync-manager: sync-manager
  # Corrected designs: on a rejoin, compare all keys of both sides, in both directions.
  merge+hints: { sync: versioned-merge+hinted-handoff, versions: timestamp, sync.versioned-merge.source: all }
  merkle-10s: { sync: merkle, versions: timestamp, sync.merkle.source: all, sync.merkle.period: 10s }
  # Trees on a rejoin, hints for short cuts, a slow pass for the rest, and versions that tolerate skew.
  trees+hints: { sync: merkle+hinted-handoff, versions: hlc, sync.merkle.source: all, sync.merkle.period: 10m }
goal: { minimize: outage-day-bytes, require: { converged-after: 20s } }
# core: `rejoin list scenarios` shows this file by default.
