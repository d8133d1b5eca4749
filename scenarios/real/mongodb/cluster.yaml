# yaml-language-server: $schema=../../schema.json
# A MongoDB replica set of three. Runs repeat only on hosts that trap CPUID, which hides RDRAND from mongod.
# Install: micromamba create -y -p ./env -c conda-forge mongodb=8.3.7
# Install: pip install --target py pymongo==4.20.0
format: 1
cluster:
  nodes: 3
  clients: 2
  system:
    program: "/opt/mongodb/bin/mongod --dbpath {data} --bind_ip_all --replSet rs --oplogSize 64 --wiredTigerCacheSizeGB 0.25 --quiet"
    mounts: { /opt/mongodb: env }
    environment: "PYTHONPATH=/app/py"
    ready: ":27017"
    leader: { logged: "Transition to primary complete", until: "Replica set state transition*\"oldState\":\"PRIMARY\"" }
    driver: "/usr/bin/python3 driver.py {peers|{node}} {w}"
    settings: { w: majority }
  setup:
    - /usr/bin/python3 driver.py {peers|{node}} initiate
client: { try-timeout: 2s, timeout: 2s }
timeline: []
