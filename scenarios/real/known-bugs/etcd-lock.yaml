# yaml-language-server: $schema=../../schema.json
# Clients update a value under an etcd lock. Without fencing, a holder whose lease has expired overwrites
# the update of its successor. The setting `fencing: --fenced` prevents that.
format: 1
extends: etcd.yaml
cluster:
  system:
    # The driver also serves the `read` and `write` of the model.
    read: none
    write: none
    driver: "/usr/bin/python3 etcd/lock_driver.py {fencing}"
    settings: { version: 3.5.5, fencing: "" }
timeline:
  - { label: load, remove: true }
  - label: load
    at: 0s
    workload:
      model: { lock: { lease: 2s, key-count: 3, updates: true, exclusive: false } }
      for: 30s
      clients: 3
      think: { pick: [20ms..100ms, 100ms..300ms, 200ms..600ms] }
check: [locks-exclude]
