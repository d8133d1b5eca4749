# yaml-language-server: $schema=../schema.json
# Like `durable-hook`, but only a hook starts a copy, so the copied data stays lost.
format: 1
name: case-durable-hook-blind
extends: durable-hook.yaml
sync: hook-copy
expect: { violates: [durable-copies, no-stale-read-after-repair, replicas-converge] }
