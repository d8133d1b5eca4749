# yaml-language-server: $schema=../../schema.json
# A graceful stop lets the server finish its work.
format: 1
cluster: { nodes: 2, system: { processes: { server: sh server.sh v1 } } }
timeline:
  - { label: fault, stop: node-1, for: 1s }
  - { label: look, after: 2s, run: "cat {data}/state", output: clean }
