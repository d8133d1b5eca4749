# yaml-language-server: $schema=../../schema.json
# Two writes and two reads for `rejoin enumerate`: does any crash point lose a write?
# Build it first: go build -o store .
format: 1
cluster:
  nodes: 1
  system:
    program: "./store -listen :8080 -file {data}/log"
    read: "GET :8080/{key}"
    write: "PUT :8080/{key} {value}"
timeline:
  - { label: writes, at: 250ms, write: { keys: key-1..key-2 } }
  - { label: reads, after: 1500ms, read: { keys: key-1..key-2 } }
check: [linearizable]
