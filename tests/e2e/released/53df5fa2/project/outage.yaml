format: 1
name: outage
versions: timestamp
client: { write: quorum }
timeline:
  - { label: down, at: 1s, crash: node-3, for: 5s }
  - { label: load, at: 2s, write: key-1..key-10 }
