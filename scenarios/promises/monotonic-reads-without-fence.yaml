# yaml-language-server: $schema=../schema.json
# Like `monotonic-reads-without-repaired-newcomers`, but node-2 repairs itself, and serves reads before that
# is done. It forms a quorum with node-3, and both lack a write that the client has read.
format: 1
name: promise-monotonic-reads-without-fence
extends: monotonic-reads-without-repaired-newcomers.yaml
sync: [read-repair, merkle: { period: 0s }]
gate: open
