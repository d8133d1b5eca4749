# Nodes crash, lose their disks, are cut off and have wrong clocks while clients write and delete.
# Does each repair bring everything that its source had?
format: 1
name: my-sync
# A single partition holds more than one page of records. The last client makes the spot reads.
cluster: { nodes: 3, clients: 3, partitions: { pick: [4, 1] } }
# A node that is cut off for two seconds is removed, and repairs its partitions when it rejoins.
membership: { interval: 500ms, timeout: 300ms, failures: 2, join-timeout: 1s, join-backoff: 200ms, join-backoff-max: 1s }
raft: { heartbeat: 100ms, election: 300ms..600ms }
coordinator: { timeout: 300ms }
fetch: { timeout: 1s, backoff: 250ms }
versions: timestamp
sync: @SYNC@
client: { write: quorum, read: quorum, try-timeout: 200ms, timeout: 3s, timestamps: { pick: [first-try, client] } }
timeline:
  - { label: fill, at: 1s, write: key-1..key-120 }
  - label: load
    workload: { keys: key-1..key-30, for: 18s, clients: 2, think: 20ms..300ms, mix: { read: 20%, write: 60%, delete: 20% } }
    background: true
  - { label: power-cut, at: { pick: 6s..18s }, restart: { pick: [nodes, node-1, node-2, node-3] }, may-miss: true }
  - { label: verify, at: 25s, read: { keys: key-1..key-30, via: { pick: [node-1, node-2, node-3] }, direct: true } }
  # A majority must serve these, even if the third node is still down or cut off.
  - { label: serve, at: 37s, workload: { keys: key-121, operations: 10, clients: 2 } }
# Each seed generates different faults.
nemesis:
  from: 2s
  until: 20s
  fault-window: 4s..6s
  rest: 1s..2s
  repair: 3s
  lasting: 25%
  faults:
    crash: { every: 1s..3s, for: 500ms..2s, target: random }
    wipe: { fault: restart, every: 3s..8s, target: random, wipe: { pick: [true, data] } }
    isolate: { every: 1s..4s, for: 1s..4s, target: random }
    loss: { every: 2s..6s, for: 500ms..2s, share: 5%..30% }
    clock-offset: { every: 1s..3s, for: 1s..3s, by: { pick: [-1m, -1s, +1s, +1m] } }
    # One timestamp from the future puts the later writes of other clients below a high-water mark.
    fast-client: { fault: clock-offset, every: 2s..6s, for: 500ms..2s, target: client-1, by: { pick: [+5s, +1m] } }
limits: { audit: true, spot-reads: true }
# Under clock skew, last-write-wins loses writes with any strategy, and `repairs-complete` allows for
# that. The strategy's guarantees, such as no-stale-read-after-repair, are checked where they apply.
check: [repairs-complete, majority-serves, storage-is-bounded, returns-to-normal]
# The first of these needs a seed with a lasting fault, and the second one without.
expect: { vacuous: [majority-serves, returns-to-normal] }
