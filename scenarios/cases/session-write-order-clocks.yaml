# yaml-language-server: $schema=../schema.json
# Like `session-write-order`, with plain wall-clock timestamps. A session's later write loses to its earlier
# one, and to values that it had read. These writes are acknowledged and lost.
format: 1
name: case-session-write-order-clocks
extends: session-write-order.yaml
versions: timestamp
expect: { violates: [acknowledged-writes-survive, monotonic-writes, read-your-writes, replicas-converge, writes-follow-reads] }
