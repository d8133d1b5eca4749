# yaml-language-server: $schema=../../schema.json
# A command changes a node, and another checks the result.
format: 1
cluster: { nodes: 2, system: { processes: { server: sh server.sh v1 } } }
timeline:
  - { label: fault, run: "touch {data}/flag", on: nodes }
  - { label: look, run: "ls {data}", on: node-2, output: flag }
