# yaml-language-server: $schema=../schema.json
# Like `replicas-converge-kept`, with one pass an hour. Writes that a node missed without leaving are still
# missing at the end.
format: 1
name: promise-replicas-converge-without-passes
extends: replicas-converge-kept.yaml
sync: { merkle: { source: quorum, period: 1h } }
expect: { violates: [replicas-converge] }
