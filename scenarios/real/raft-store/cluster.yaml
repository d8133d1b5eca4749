# yaml-language-server: $schema=../../schema.json
# A small key-value store on hashicorp/raft, with assertions of the Antithesis SDK.
# Install: go build -o server .
format: 1
cluster:
  nodes: 3
  clients: 2
  system:
    program: "./server -self {address} -peers {peers} -dir {data} -ack {ack}"
    read: "GET :8080/kv/{key}"
    write: "PUT :8080/kv/{key} {value}"
    definitely-failed: [default, 409]
    leader: { request: "GET :8080/leader", every: 100ms }
    settings: { ack: committed }
client: { try-timeout: 500ms, timeout: 500ms }
timeline: []
