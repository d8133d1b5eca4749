# yaml-language-server: $schema=../../schema.json
# A node of the small Raft in Python is down while no client is active. Do the others flood it with retries,
# or keep sending old entries after it has returned?
format: 1
name: raft-python-quiet-outage
cluster: { nodes: 3, system: { handler: "python3 node.py" } }
timeline:
  - { at: 1s, write: key-1..key-4 }
  - { after: 8s, crash: node-3, for: 16s }
  - { at: 45s, wait: true }
check: [resources-are-bounded: { traffic-factor: 10, resends-per-minute: 20 }]
