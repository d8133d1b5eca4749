# yaml-language-server: $schema=../schema.json
# The faults of swim.yaml against the phi accrual detector.
format: 1
name: nemesis-phi-accrual
extends: swim.yaml
membership:
  detector: { phi-accrual: { threshold: 3, heartbeats: { pick: [gossip, direct] }, distribution: { pick: [exponential, normal] }, acceptable-pause: 1s } }
