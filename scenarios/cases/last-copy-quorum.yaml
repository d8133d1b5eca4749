# yaml-language-server: $schema=../schema.json
# Like `last-copy-wiped`, with quorums. The writes that only node-3 has were never acknowledged, so it may
# drop them. The others hold every acknowledged write durably before it wipes its copy.
format: 1
name: case-last-copy-quorum
extends: last-copy-wiped.yaml
client: { write: quorum, read: quorum }
expect: { violates: [] }
