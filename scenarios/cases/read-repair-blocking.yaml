# yaml-language-server: $schema=../schema.json
# Like `read-repair-async`, with blocking read repair. The first read waits until a quorum holds its result,
# so the second cannot return an older value.
format: 1
extends: read-repair-async.yaml
sync: read-repair
expect: { violates: [] }
