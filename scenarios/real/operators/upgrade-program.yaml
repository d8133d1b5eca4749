# yaml-language-server: $schema=../../schema.json
# The nodes restart with a new version, one after the other.
format: 1
cluster: { nodes: 2, system: { processes: { server: sh server.sh v1 } } }
timeline:
  - { label: fault, upgrade-program: sh server.sh v2 }
  - { label: look, after: 1s, run: "cat {data}/version", on: nodes, output: v2 }
