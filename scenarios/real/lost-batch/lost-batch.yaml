# yaml-language-server: $schema=../../schema.json
# A Java server with a race between two threads, which makes it discard acknowledged writes.
# Build it first: javac Store.java
format: 1
cluster:
  nodes: 1
  clients: 4
  system:
    program: "java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xshare:auto -cp . Store {data}/log"
    read: "GET :8080/{key}"
    write: "PUT :8080/{key} {value}"
disk: { sync: 5ms..10ms }
timeline:
  - { label: load, at: 1s, workload: { keys: key-1..key-5, for: 4s, clients: 4, think: 5ms..20ms } }
nemesis:
  from: 1s
  until: 5s
  mode: outages
  faults:
    crash: { every: 1s..2s, for: 200ms..500ms }
check: [linearizable]
