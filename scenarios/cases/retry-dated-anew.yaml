# yaml-language-server: $schema=../schema.json
# Client-1 writes key-1, and the reply is lost. Client-2 reads that value and overwrites it. Then client-1
# retries at another coordinator, which gives the old value a new timestamp, so it replaces the newer one.
format: 1
name: case-retry-dated-anew
extends: base.yaml
client: { timestamps: each-try }
timeline:
  - { label: before, remove: true }
  - { label: anew, remove: true }
  - { label: deaf, at: 2s, cut: { from: nodes, to: client-1 }, for: 550ms }
  - { label: old, at: 2.1s, write: { key: key-1 }, background: true }
  - { label: seen, at: 2.2s, read: { keys: [other, key-1], clients: 2 }, background: true }
  - { label: newer, at: 2.3s, overwrite: { keys: [other, key-1], clients: 2 }, background: true }
  - { label: look, at: 6s, read: { keys: [other, key-1], clients: 2 } }
check: [linearizable, acknowledged-writes-survive, merge-never-regresses]
expect: { violates: [linearizable] }
