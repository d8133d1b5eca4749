# yaml-language-server: $schema=../../schema.json
# Kafka in KRaft mode. Each of three nodes is a broker and a controller. The topic `kv` has one
# partition with three replicas, whose leader is the `leader` of the scenarios.
# Install: sudo apt-get install default-jre-headless maven python3-pip
# Install: mvn -q dependency:copy-dependencies -DoutputDirectory=libs
# Install: pip install --target py confluent-kafka==2.16.1
format: 1
cluster:
  nodes: 3
  clients: 2
  system:
    program: >-
      java -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -Xverify:none -cp libs/*:/app
      kafka.Kafka /etc/server.properties
    needs: "./libs, which the install commands in cluster.yaml create"
    files:
      /etc/server.properties: { template: server.properties }
      # What `kafka-storage.sh format` writes, without the start of a second JVM.
      /data/kafka/meta.properties: { text: "version=1\ncluster.id=cmVqb2luLWV4YW1wbGUtMQ\nnode.id={number}\n" }
    environment: "PYTHONPATH=/app/py"
    ready: ":9092"
    listens-within: 2m
    leader: { logged: "Leader kv-0 with topic id*starts at", until: "Follower kv-0 starts at" }
    driver: "/usr/bin/python3 driver.py {peers:9092} {acks}"
    settings: { acks: all }
  setup:
    - { run: "/usr/bin/python3 driver.py {peers|{address}:9092} create", retries: 10 }
client: { try-timeout: 4s, timeout: 4s }
timeline: []
