# yaml-language-server: $schema=../schema.json
# The faults of primary.yaml against a primary that waits for a majority.
format: 1
name: nemesis-primary-majority
extends: primary.yaml
replicate: { primary: { acks: majority, min-in-sync: 1, lag: 30s, eligible: true, failover: longest-log } }
