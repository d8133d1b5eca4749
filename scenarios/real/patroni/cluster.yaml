# yaml-language-server: $schema=../../schema.json
# PostgreSQL on three nodes under Patroni, which keeps its leader's lease in etcd.
# Install: sudo apt-get install patroni postgresql-15 etcd-server python3-etcd python3-psycopg2
format: 1
cluster:
  clients: 2
  system:
    settings: { synchronous: false, isolation: read-committed, psql: "/usr/lib/postgresql/15/bin/psql -h /tmp postgres" }
  roles:
    db:
      nodes: 3
      processes: { patroni: "/usr/bin/patroni /etc/patroni.yml" }
      files: { /etc/patroni.yml: { template: patroni.yml } }
      ready: "GET :8008/health"
      listens-within: 2m
      leader: "GET :8008/primary"
      driver: "/usr/bin/python3 sql_driver.py queries.sql --hosts {peers} --isolation {isolation}"
    etcd:
      nodes: 1
      data: false
      program: >-
        etcd --name {node} --data-dir {data} --enable-v2 --logger zap --log-level error
        --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://{address}:2379
        --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://{address}:2380
        --initial-cluster {peers|{node}=http://{address}:2380}
      ready: ":2379"
  setup:
    - on: leader
      run: "{psql} -c 'CREATE TABLE kv (k text PRIMARY KEY, v text, list bigint[])'"
    - { on: followers, run: "{psql} -c 'SELECT status FROM pg_stat_wal_receiver'", output: streaming, retries: 30 }
client: { try-timeout: 1s, timeout: 1s }
timeline: []
