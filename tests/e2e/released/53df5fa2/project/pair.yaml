format: 1
extends: builtin:servers/linearizable.yaml
cluster:
  nodes: 2
  system:
    per-node:
      node-1: { program: "/usr/bin/python3 -S kv.py 8001" }
      node-2: { program: "/usr/bin/python3 -S kv.py 8002", ports: { 8001: 8002 } }
    localhost: shared
    ready: ":8001"
    read: "GET :8001/{key}"
    write: "PUT :8001/{key} {value}"
nemesis:
  tolerates: [kills, cluster-kills, power-loss, cluster-power-loss, stops, pauses,
    partitions, delays, slow-disks, splits]
  value-size: 1100KiB
check: [linearizable, last-reads-answered,
  writes-resume, resources-are-bounded: { traffic-factor: 10, resends-per-minute: 20 }]
expect: { vacuous: [resources-are-bounded, writes-resume] }
