# yaml-language-server: $schema=../../schema.json
# SIGHUP makes one process reload.
format: 1
cluster: { nodes: 2, system: { processes: { server: sh server.sh v1 } } }
timeline:
  - { label: fault, signal: { target: node-1, process: server, signal: HUP } }
  - { label: look, after: 1s, run: "cat {data}/state", output: reloaded }
