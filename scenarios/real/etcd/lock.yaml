# yaml-language-server: $schema=../../schema.json
# Clients take an etcd lock with a lease of two seconds, read a value, replace it, and release the lock.
# Without faults this passes. If a holder or its write is delayed until the lease expires, an update is lost,
# as in Jepsen's analysis of etcd 3.4.3. lock-fenced.yaml prevents that.
format: 1
extends: all-power.yaml
cluster:
  clients: 3
  # The driver also serves the `read` and `write` of the model.
  system: { read: none, write: none, driver: "/usr/bin/python3 lock_driver.py" }
client: { try-timeout: 5s, timeout: 5s }
timeline:
  - { label: load, remove: true }
  - { label: fault, remove: true }
  - { label: look, remove: true }
  - label: load
    at: 3s
    background: true
    workload:
      # etcd measures leases with its own clocks, so only the protected value and the tokens are checked.
      model: { lock: { lease: 2s, updates: true, exclusive: false } }
      for: 15s
      clients: 3
      sticky: true
      think: 50ms..150ms
check: [locks-exclude]
