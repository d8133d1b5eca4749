# yaml-language-server: $schema=../schema.json
# Each seed draws a valid configuration of the built-in store, a workload, operator steps and faults.
# A run checks whatever its configuration guarantees under those faults, and that the cluster recovers.
format: 1
name: everything
cluster: { clients: 4, partitions: 4 }
timeline:
  - label: load
    at: 1s
    background: true
    workload: { keys: key-1..key-20, for: 40s, clients: 3, think: 100ms..900ms, mix: { read: 40%, write: 50%, delete: 10% } }
  - { label: change, at: 8s, set: { a: 1, b: 2, c: 3 }, background: true }
  - { label: change-again, at: { pick: 10s..35s }, set: { a: 4, b: 5, c: 6 }, background: true }
  # Features replace these.
  - { label: direct, at: 10s, wait: true }
  - { label: grow, at: 10s, wait: true }
  - { label: tidy, after: 10s, wait: true }
  - { label: undo, wait: true }
  - { label: look, at: 50s, read: { keys: key-1..key-20, clients: 3 } }
  - { label: later, wait: true }
  - { label: go-on, wait: true }
  - { label: again, wait: true }
nemesis: { mode: bounded, from: 4s, until: 40s, preset: all }
limits: { settle: 5m, settle-quiet: 6s, audit: true, spot-reads: true }
check:
  - applied-exactly-once
  - failover-is-timely
  - majority-serves
  - membership-agrees
  - no-duplicate-nodes
  - no-under-replicated-partitions: { skip-stranded: true }
  - one-map-an-epoch
  - raft-acknowledged-entries-survive
  - raft-election-safety
  - raft-followers-catch-up
  - raft-leader-completeness
  - raft-leader-exists
  - raft-log-matching
  - raft-state-machine-safety
  - storage-is-bounded
expect:
  vacuous: [applied-exactly-once, detection-stays-timely, failover-is-timely, majority-serves, raft-leader-completeness,
    repair-is-bounded, returns-to-normal]

# `any` stands for all registered plugins, or all choices. Repeated values are drawn more often.
features:
  # Most seeds get settings that guarantee durability, and faults that those tolerate.
  aim:
    repair:
      weight: 37
      with:
        replicate: quorum
        sync: [delta-log, digest-list, merkle, range, rateless-iblt, rejoin-sync, versioned-merge]
        client.write: [quorum, quorum, quorum, quorum, all]
        conflict: [natural, natural, natural, natural, natural, natural, lww, lww, siblings]
        parameters.source: [quorum, quorum, all]
        parameters.period: [1s, 3s, 3s, 10s]
      without:
        preset: any
        versions: none
        sync: [none, hook-copy]
        store.fsync: 1s
        cluster.nodes: [1, 2]
        cluster.replication: [1, 2]
        tombstones: any
        coordinator.sloppy: true
        parameters.on-return: false
        parameters.direction: [push, local-keys]
        parameters.mode: wipe
    collection:
      weight: 12
      with:
        replicate: quorum
        sync: [digest-list, merkle, range, rateless-iblt, versioned-merge]
        client.write: quorum
        conflict: natural
        cluster.nodes: 3
        cluster.replication: 3
        tombstones: [all-ack, after-repair]
        parameters.period: [1s, 3s]
      without:
        preset: any
        versions: none
        sync: [none, hook-copy, hinted-handoff]
        operator: shrink
        store.fsync: 1s
        coordinator.sloppy: true
        parameters.source: one
        parameters.on-return: false
        parameters.direction: [pull, push, local-keys]
        parameters.mode: wipe
    # No pass hides a write that hints or read repair have missed.
    foreground:
      weight: 7
      with: { replicate: quorum, sync: [hinted-handoff, hinted-handoff, read-repair], client.write: quorum, client.read: [quorum, quorum, one] }
      without: { preset: any, versions: none, cluster.nodes: [1, 2], cluster.replication: 1, store.fsync: 1s, parameters.period: any }
    # Blocking read repair guarantees monotonic reads. A write that reaches one replica puts that to the test,
    # unless a retry or a periodic pass spreads it.
    sessions:
      weight: 10
      versions: hlc
      sync: read-repair
      coordinator.timeout: 400ms
      client: { try-timeout: 1s, timeout: 500ms, avoid-silent: 500ms }
      nemesis: { epoch: 4s..5s, rest: 500ms..1s }
      limits.spot-reads: false
      with:
        replicate: quorum
        alone: rejoin-sync
        client.write: quorum
        client.read: quorum
        read-fence: fence
        cluster.nodes: 3
        cluster.replication: 3
        membership.remove-after: never
        workload: deletes
        outages: flaps
        nemesis.preset: network
        nemesis.swarm: false
        ending: recovery
        parameters.source: [quorum, all]
      without:
        preset: any
        versions: none
        sync: [none, hinted-handoff]
        store.fsync: 1s
        tombstones: any
        coordinator.sloppy: true
        parameters.mode: [async, wipe]
        parameters.scope: local
        parameters.on-return: false
    consensus:
      weight: 15
      with: { replicate: raft, conflict: natural }
      without: &not-with-raft
        preset: [cassandra, garage, kafka, mongodb, postgres, redis, riak, anti-entropy, full-sync, sync-manager, version-vectors]
        versions: &causal [version-vector, dvv]
        sync: any
        cluster.nodes: [1, 2]
        cluster.replication: 1
        store.fsync: 1s
        cluster.rebalance: immediate
        tombstones: &collected [grace, all-ack, early-all-ack, after-repair, early-after-repair]
        membership.found-after: any
        coordinator.sloppy: true
        client.read-first: true
    # Leadership keeps moving back to one node, so faults meet its transfers.
    transfers:
      weight: 6
      with: { replicate: raft, conflict: natural, cluster.prefer-primary: any, outages: [blinks, delays, failovers, splits] }
      without: *not-with-raft
    # With two replicas in sync, one may lose its data.
    in-sync:
      weight: 14
      with:
        replicate: primary
        conflict: natural
        outages: [wipes, wipes, wipes, wipes, wipes, wipes, delays, delays, delays, delays, delays, any]
        parameters.min-in-sync: 2
      without:
        preset: [cassandra, cockroach, garage, mongodb, postgres, redis, riak, anti-entropy, full-sync, sync-manager, version-vectors]
        versions: *causal
        sync: &leaderless [none, digest-list, hinted-handoff, hook-copy, merkle, range, rateless-iblt, read-repair, rejoin-sync, versioned-merge]
        cluster.nodes: [1, 2]
        cluster.replication: [1, 2]
        cluster.rebalance: immediate
        tombstones: *collected
        coordinator.sloppy: true
        client.read-first: true
        parameters.period: any
        parameters.acks: [primary, majority]
        parameters.eligible: false
        parameters.failover: none
        parameters.resume: true
        parameters.unclean: true
    failover:
      weight: 6
      with: { replicate: primary, conflict: natural, store.fsync: always, parameters.acks: [in-sync, majority] }
      without:
        preset: [cassandra, cockroach, garage, redis, riak, anti-entropy, full-sync, sync-manager, version-vectors]
        versions: *causal
        sync: *leaderless
        cluster.rebalance: immediate
        outages: wipes
        tombstones: *collected
        coordinator.sloppy: true
        client.read-first: true
        parameters.period: any
        parameters.min-in-sync: any
        parameters.durable-log: false
        parameters.unclean: true
    # Also taken by the seeds that start from a pair of features which fits none of the above.
    anything: { weight: 4 }
  # Each limit is what the design promises, in the configurations in which it does. A repair may wait
  # for 30s for a source that is down.
  waste:
    unlimited: { weight: 12 }
    # A comparison sends only differences. A staged move would make full copies.
    differences:
      weight: 4
      check.repair-is-bounded: { known-records: 0, repeats: 2, longest: 1m }
      with: { replicate: quorum, cluster.rebalance: immediate, alone: [digest-list, merkle, merkle, range, rateless-iblt, versioned-merge] }
      # By design, owners hand collected tombstones back, and a backlog that is too short causes a copy at every pass.
      without: &no-repeats
        preset: any
        versions: none
        ending: light-loss
        tombstones: *collected
        parameters.equal: conflict
        parameters.backlog: any
    # A copy or a log sends each record once.
    once:
      weight: 3
      check.repair-is-bounded: &once { repeats: 2, longest: 1m }
      with: { replicate: quorum, alone: [delta-log, delta-log, rejoin-sync] }
      without: *no-repeats
    # This holds if the log reaches back, appends arrive in order, and an answer comes before the next heartbeat.
    leaders:
      weight: 4
      network.latency: 1ms
      check.repair-is-bounded: *once
      with: { replicate: [primary, raft], repairs: fast, sizes: usual }
      without: *no-repeats
    # A throttled copy keeps its rate.
    throttled:
      weight: 2
      fetch.throttle: 50kB
      check.repair-is-bounded: &throttled { repeats: 2, slowdown: 3, longest: 1m }
      with: { replicate: quorum, alone: [delta-log, merkle, rejoin-sync, versioned-merge], workload: bulk, repairs: fast, sizes: usual, fetch.throttle: 50kB }
      without: *no-repeats
    # A follower does not start its copy over while `buffer` keeps the log for it.
    buffered:
      weight: 4
      network.latency: 1ms
      fetch.throttle: 50kB
      check.repair-is-bounded: *throttled
      with:
        replicate: [primary, raft]
        workload: bulk
        repairs: fast
        sizes: usual
        fetch.throttle: 50kB
        parameters.backlog: 200B
        parameters.buffer: 1MiB
      without: { preset: any, versions: none, ending: light-loss }
  # No second mechanism repeats the work of this one, or hides its mistakes.
  alone:
    unrestricted: { weight: 100 }
    delta-log: { with: { sync: delta-log }, without: { sync: [digest-list, hook-copy, merkle, range, rateless-iblt, rejoin-sync, versioned-merge] } }
    digest-list: { with: { sync: digest-list }, without: { sync: [delta-log, hook-copy, merkle, range, rateless-iblt, rejoin-sync, versioned-merge] } }
    merkle: { with: { sync: merkle }, without: { sync: [delta-log, digest-list, hook-copy, range, rateless-iblt, rejoin-sync, versioned-merge] } }
    range: { with: { sync: range }, without: { sync: [delta-log, digest-list, hook-copy, merkle, rateless-iblt, rejoin-sync, versioned-merge] } }
    rateless-iblt: { with: { sync: rateless-iblt }, without: { sync: [delta-log, digest-list, hook-copy, merkle, range, rejoin-sync, versioned-merge] } }
    rejoin-sync: { with: { sync: rejoin-sync }, without: { sync: [delta-log, digest-list, hook-copy, merkle, range, rateless-iblt, versioned-merge] } }
    versioned-merge: { with: { sync: versioned-merge }, without: { sync: [delta-log, digest-list, hook-copy, merkle, range, rateless-iblt, rejoin-sync] } }
  harm:
    unprobed: { weight: 4 }
    probed:
      check.returns-to-normal: {}
      # With the first two, every pass stores the same values again, by design.
      without:
        versions: none
        parameters.equal: conflict
        ending: [lasting-fault, light-loss]
        operator: [grow, abandon, abandon-two, bury, fail-over]
  uptime:
    short: { weight: 40 }
    long: { cluster.uptime: { pick: 2m..15m } }
  preset: any
  replicate: [any, quorum]
  versions: any
  conflict: [any, natural]
  sync: any
  client.write: [quorum, quorum, quorum, quorum, quorum, one, all, local-quorum]
  client.read: [quorum, quorum, one, first, all, local-quorum]
  read-fence: any
  store.fsync: [always, always, 1s]
  membership.detector: [any, heartbeat]
  membership.remove-after: [0s, 5s, never]
  detection:
    usual: {}
    # Immediate rebalancing does not tolerate the eviction of a majority.
    fast-minority: { membership.interval: 400ms, membership.timeout: 150ms, nemesis.mode: bounded }
    fast-staged: { membership.interval: 400ms, membership.timeout: 150ms, cluster.rebalance: staged }
  # Faults seldom hit a repair that takes a millisecond.
  repairs:
    fast: {}
    slow: { network.latency-by-purpose.repair: 20ms..200ms }
  disk.sync: [200us..2ms, 2ms..30ms]
  sizes:
    usual: {}
    tiny:
      fetch.page: { pick: 1..4 }
      fetch.chunk: 100B
      raft.entries-per-append: { pick: 1..2 }
      raft.snapshot-entries: { pick: [2, 8, 30] }
      raft.trailing-entries: { pick: [0, 2] }
      raft.snapshot-chunk: { pick: [200B, 1KiB] }
      store.snapshot-log: 2KiB
  cluster.nodes: [3, 4, 5, 6, 3, 4, 5, 6, 1, 2]
  cluster.replication: [3, 3, 3, 3, 3, 3, 2, 2, 5, 1]
  cluster.placement: any
  cluster.rebalance: [immediate, staged]
  zones:
    none: {}
    three-of-one:
      with: { cluster.nodes: 3 }
      topology: { sites: { a: [node-1, client-1, client-4], b: [node-2, client-2], c: [node-3, client-3] }, links: &links [
        { between: [a, b], latency: 2ms }, { between: [b, c], latency: 5ms }, { between: [a, c], latency: 10ms }] }
    three-of-two:
      with: { cluster.nodes: 6 }
      topology: { sites: { a: [node-1, node-4, client-1, client-4], b: [node-2, node-5, client-2], c: [node-3, node-6, client-3] }, links: *links }
  workload:
    mixed: {}
    contended: { timeline.load.workload.keys: key-1..key-2, timeline.look.read.keys: key-1..key-2 }
    large: { timeline.load.workload.keys: key-1..key-100, timeline.load.workload.value-size: 100B..4KiB }
    # No overwrite hides a lost write.
    write-once: { timeline.load.workload.keys: key-1..key-500 }
    # Requests queue up behind each other, and followers never reach the end of the log.
    burst:
      timeline.direct: { at: { pick: 5s..35s }, background: true, workload: { keys: key-1..key-20, for: 2s, clients: 3, think: 1ms..10ms, mix: { read: 30%, write: 60%, delete: 10% } } }
    # No later write brings a lagging replica up to date.
    read-only-phase:
      timeline.load.workload.for: { pick: 5s..25s }
      timeline.direct: { at: 25s, background: true, read: { keys: key-1..key-20, clients: 3, every: 2s } }
    after-recovery:
      timeline.look: { at: 110s, read: key-1..key-20 }
      timeline.later: { workload: { keys: key-1..key-20, for: 2s, clients: 1, think: 100ms, mix: { read: 40%, write: 60% } } }
    preloaded: { preload: { keys: key-11..key-30, value-size: 1KiB }, nemesis.preset: [hosts, network] }
    # A copy takes many round trips, and the load outlasts the faults.
    bulk:
      preload: { keys: key-1..key-300, value-size: 1KiB }
      timeline.load.workload.value-size: 1KiB
      nemesis.preset: [hosts, network]
      nemesis.until: 20s
      nemesis.faults.restart: { every: 2s..8s, wipe: { pick: [true, data] } }
    # A session sees the value and the delete of a key in quick succession.
    deletes:
      timeline.load.workload: { keys: key-1..key-4, for: 20s, think: 5ms..100ms, mix: { read: 70%, write: 15%, delete: 15% } }
      timeline.look.read.keys: key-1..key-4
    registers:
      without: { replicate: [quorum, primary] }
      timeline.load: { at: 1s, wait: true }
      timeline.direct: { at: 10s, background: true, workload: { model: cas-register, for: 30s, clients: 3, think: 100ms..900ms } }
      timeline.look: { at: 50s, wait: true }
    direct: { timeline.direct: { at: 10s, background: true, read: { keys: key-1..key-20, via: node-2, direct: true, every: 500ms } } }
  nemesis.preset: [all, hosts, network, disks, clocks, [hosts, network, disks], [hosts, network, disks], [hosts, network]]
  outages:
    short: {}
    long: { nemesis.fault-window: 36s, nemesis.faults.crash: { every: 1s..4s, for: 15s..35s }, nemesis.faults.isolate: { every: 1s..4s, for: 15s..35s } }
    frequent: { nemesis.faults.crash: { every: 500ms..3s, for: 200ms..3s }, nemesis.faults.restart: { every: 500ms..3s } }
    wipes: { nemesis.faults.restart: { every: 500ms..4s, wipe: { pick: [true, data] } } }
    total: { nemesis.mode: outages }
    blackouts: { nemesis.mode: outages, nemesis.faults.crash: { every: 2s..10s, for: 100ms..2s, target: nodes } }
    # A node is back before the messages for its last process arrive.
    blinks:
      nemesis.faults.crash-loop: { every: 200ms..2s, for: 1s..4s, down: 1ms..20ms, up: 300ms..1s }
      nemesis.faults.reorder: { every: 200ms..2s, for: 1s..4s, share: 5%..30%, by: 10ms..200ms }
    # Clients still reach every node.
    splits:
      nemesis.mode: outages
      nemesis.faults.random-partition: { every: 100ms..2s, for: 500ms..5s, share: 20%..70% }
      nemesis.faults.restart: { every: 300ms..3s, wipe: false }
    flaps:
      nemesis.faults.partition: { every: 100ms..500ms, for: 200ms..600ms, groups: [[random], [others]] }
    # Leaders change faster than their logs can converge.
    failovers:
      nemesis.mode: outages
      nemesis.faults.restart: { every: 200ms..2s, target: { pick: [primary(key-1), primary(key-1), leader] }, wipe: false }
      nemesis.faults.cut: { every: 100ms..1s, for: 1s..6s }
    lost-replies:
      nemesis.mode: outages
      nemesis.faults.loss: { every: 500ms..3s, for: 1s..8s, share: 30%..100%, from: nodes, to: clients, one-way: true }
      nemesis.faults.crash: { every: 1s..5s, for: 200ms..5s }
    # A node restarts while a request about it is held up.
    delays:
      nemesis.mode: outages
      nemesis.faults.clog: { every: 100ms..500ms, for: 1s..4s, from: random, to: leader, one-way: true }
      nemesis.faults.crash: { every: 100ms..2s, for: 200ms..1s, target: follower }
    lossy: { nemesis.faults.loss: { every: 100ms..500ms, for: 2s..8s, share: 5%..25% } }
  nemesis.swarm: [true, false]
  operator:
    none: {}
    grow:
      without: { cluster.nodes: [1, 2, 3] }
      cluster.initial-members: 3
      timeline.grow: { at: { pick: 2s..20s }, join: node-4, may-miss: true }
      timeline.tidy: { after: { pick: 1s..20s }, cleanup: nodes }
    shrink: { nemesis.faults.leave: {}, nemesis.faults.join: {} }
    replace: { nemesis.faults.remove: {}, without: { outages: [total, blackouts, splits, failovers, lost-replies] } }
    # Partitions move back to former owners, which may still have their old copies.
    grow-and-shrink:
      without: { cluster.nodes: [1, 2, 3] }
      cluster.initial-members: 3
      timeline.grow: { at: { pick: 2s..15s }, join: node-4, may-miss: true }
      timeline.tidy: { after: { pick: 1s..15s }, cleanup: { pick: [nodes, node-1, node-4] }, may-miss: true }
      timeline.undo: { after: { pick: 1ms..10s }, leave: { target: node-4, timeout: 20s }, may-miss: true }
    # Nodes stay dead. Partitions that need them are then unavailable, and are not expected to recover.
    abandon:
      timeline.grow: { at: { pick: 20s..40s }, crash: node-2, may-miss: true, if-tolerated: true }
      limits.must-recover: none
    abandon-two:
      without: { cluster.nodes: [1, 2, 3, 4] }
      timeline.grow: { at: { pick: 20s..40s }, crash: node-3, may-miss: true, if-tolerated: true }
      timeline.tidy: { after: { pick: 0s..10s }, crash: node-5, may-miss: true, if-tolerated: true }
      limits.must-recover: none
    # An operator takes the dead node out of the cluster.
    bury:
      timeline.grow: { at: { pick: 20s..40s }, crash: node-3, may-miss: true, if-tolerated: true }
      timeline.tidy: { after: { pick: 1s..10s }, remove: { target: node-3, timeout: 1m }, may-miss: true }
      limits.must-recover: none
    switch-over:
      without: { replicate: [quorum, raft], parameters.acks: majority }
      timeline.grow: { at: { pick: 4s..20s }, promote: random, may-miss: true }
      timeline.tidy: { after: { pick: 1ms..10s }, promote: random, may-miss: true }
      timeline.undo: { after: { pick: 1ms..10s }, promote: node-1, may-miss: true }
    fail-over:
      without: { replicate: [quorum, raft], parameters.acks: majority }
      timeline.grow: { at: { pick: 20s..40s }, crash: node-1, may-miss: true, if-tolerated: true }
      timeline.tidy: { after: { pick: 1s..10s }, promote: node-2, may-miss: true }
      limits.must-recover: none
    order-repair:
      without: { replicate: [primary, raft] }
      timeline.grow: { at: { pick: 4s..40s }, repair: nodes, may-miss: true }
    upgrade: { nemesis.faults.upgrade: { every: 3s..10s } }
  ending:
    recovery: { weight: 13 }
    # The faults of a minority stay. A primary's failover has the longest bound.
    lasting-fault:
      weight: 11
      without: { cluster.nodes: [1, 2], cluster.replication: [1, 2], workload: [registers, after-recovery] }
      with: { nemesis.preset: [all, hosts, network] }
      nemesis.lasting: 100%
      timeline.look.background: true
      timeline.go-on:
        at: 45s
        workload: { keys: key-1..key-20, for: { pick: [20s, 20s, 50s] }, clients: 3, think: 200ms..2s, mix: { read: 30%, write: 60%, delete: 10% } }
    idle:
      weight: 3
      # With the first two, every pass stores the same values again, by design. Gossiped heartbeats
      # are not normally distributed, so a detector that assumes that now and then suspects a healthy node.
      without: { versions: none, parameters.equal: conflict, parameters.distribution: normal }
      check.idle-cluster-is-quiet: { for: 20s }
    # The same node fails twice more, each time in a cluster that has recovered.
    second-outage:
      weight: 2
      without: { cluster.nodes: [1, 2], workload: registers, operator: [shrink, replace, abandon, abandon-two, bury, fail-over] }
      check.detection-stays-timely: {}
      timeline.later: { at: 65s, crash: node-3, for: 25s, may-miss: true, if-tolerated: true }
      timeline.go-on: { at: 120s, crash: node-3, for: 50s, may-miss: true, if-tolerated: true }
      timeline.again: { workload: { keys: key-1..key-20, for: 10s, clients: 2, think: 500ms, mix: { read: 30%, write: 70% } } }
    light-loss:
      without: { workload: registers }
      network.loss: { pick: [0.2%, 1%] }
      timeline.go-on:
        workload: { keys: key-1..key-20, for: 5m, clients: 2, think: 1s..3s, mix: { read: 30%, write: 60%, delete: 10% } }

knobs:
  cluster.partitions: [1, 16]
  cluster.rebalance-delay: [1s]
  cluster.transfers: [1]
  cluster.prefer-primary: [node-1, node-3]
  membership.interval: [1s]
  membership.concurrent-checks: [true]
  membership.every-member-checks: [true]
  raft.check-quorum: [false]
  raft.learners: [false]
  raft.entries-per-append: [1]
  raft.appends-in-flight: [1, 2]
  raft.bytes-in-flight: [256B]
  raft.uncommitted-bytes: [64B]
  raft.append-backoff: [10ms]
  raft.sync-blocks: [appends, everything]
  membership.found-after: [1h]
  tombstones:
    none: { tombstones.rule: none }
    grace: { tombstones: { rule: grace, grace: 2s } }
    # A delay is safe if it exceeds network.stream.reset-after.
    all-ack: { tombstones: { rule: all-ack, ack-delay: 16s } }
    after-repair: { tombstones: { rule: after-repair, repair-delay: 16s } }
    early-all-ack: { tombstones: { rule: all-ack, ack-delay: 1s } }
    early-after-repair: { tombstones: { rule: after-repair, repair-delay: 1s } }
  hints:
    short-window: { with: { sync: hinted-handoff }, sync.hinted-handoff.window: 5s }
  coordinator.sloppy: [true]
  coordinator.digests: [true]
  fetch.in-flight: [1]
  fetch.throttle: [50kB, 1MB]
  client.try-timeout: [20ms, 100ms, 500ms]
  client.timeout: [40s]  # Retries outlast a failover.
  client.backoff: [10ms..1s]
  client.cached-map: [true]
  client.read-first: [true]
  client.timestamps: [client]
  host: [{ service: 1ms, queue: 1 }]
  # Flags and choices of every plugin are drawn without being listed.
  parameters:
    period: [1s, 3s, 10s]
    backlog: [200B]
    compact-after: [100B]
    fanout: [2]
    depth: [1, 3]
    leaf-budget: [0]
    buckets: [2]
    list-below: [2]
    batch: [1]
    cap: [3, 1000]
    build-rate: [20]
    push-pull: [3s]
    min-in-sync: [2]
    lag: [3s]
    lag-bytes: [500B]
    buffer: [2KiB, 1MiB]
    copy-delay: [1s]
    jitter: [500ms]
    concurrency: [3]
    rebuild: [5s]
    lifetime: [20s]
    retry: [2s]
    poll: [500ms, 5s]
    node-timeout: [1s]
# core: `rejoin list scenarios` shows this file by default.
