# yaml-language-server: $schema=../schema.json
# Like `session-own-writes`, with reads and writes at level one. node-3 answers from its own copy, so clients
# miss their own acknowledged writes.
format: 1
name: case-session-own-writes-one
extends: session-own-writes.yaml
sync: { read-repair: { mode: async } }
client: { write: one, read: one }
check: [read-your-writes]
expect: { violates: [read-your-writes] }
