# node-1: it ended (exit status 3).
# Shrunk to 1 node, 0 keys, 1 fault, 1 step (from 3 nodes, 0 keys, 3 faults, 4 steps), 78 runs.
# Found in scenario.yaml with seed 1.
format: 1
name: counter
seed: 1
profile: documented
cluster: { nodes: 1, system: { program: { command: "sh /app/counter.sh", folder: ../../../.. } } }
timeline:
  - { label: nemesis-crash-1, at: 20ms, crash: node-1, for: 1ms }  # 0.020s: node-1 crashes
check: []
found:
  signature: programs-behave-restarted-f053a960
  broke: programs-behave
  code: "exited"
  role: restarted
  says: "node-1: it ended (exit status 3)"
  scenario: "scenario.yaml"
  seed: 1
  minimal: true
  rejoin: 0.1.0
  commit: 71a3cc35a4de
  hashes:
    - "a2928a7753c25a4a /usr/bin/dash"
    - "fa631263aae62a6c /usr/bin/mv"
    - "ce8516eb04641509 /usr/bin/sleep"
    - "238550627f96f679 /usr/bin/sync"
    - "26522c6c8f6ab0ac /usr/lib/x86_64-linux-gnu/ld-linux-x86-64.so.2"
    - "b6bb7b18952e7b0f /usr/lib/x86_64-linux-gnu/libacl.so.1.1.2301"
    - "9bfb3aa497e4bb8d /usr/lib/x86_64-linux-gnu/libattr.so.1.1.2501"
    - "e3ecf76c1e423a4a /usr/lib/x86_64-linux-gnu/libc.so.6"
    - "6ff489f9c96b6b60 /usr/lib/x86_64-linux-gnu/libpcre2-8.so.0.11.2"
    - "82532e7e060d4937 /usr/lib/x86_64-linux-gnu/libselinux.so.1"
    - "83d28eca52c6b05d the processor"
