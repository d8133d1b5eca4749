# A template: rejoin fills in the placeholders for each node.
scope: example
name: {node}
restapi: { listen: "0.0.0.0:8008", connect_address: "{address}:8008" }
etcd: { hosts: "{etcd:2379}" }
bootstrap:
  dcs:
    ttl: 20
    loop_wait: 3
    retry_timeout: 5
    synchronous_mode: {synchronous}
    synchronous_mode_strict: {synchronous}
    postgresql:
      use_pg_rewind: true
      parameters: { shared_buffers: 16MB, wal_log_hints: "on" }
  initdb: [{ wal-segsize: "1" }, { auth: trust }]
  pg_hba: ["host all all all trust", "host replication all all trust"]
postgresql:
  listen: "0.0.0.0:5432"
  connect_address: "{address}:5432"
  data_dir: {data}/db
  bin_dir: /usr/lib/postgresql/15/bin
  pgpass: /tmp/pgpass
  basebackup: { checkpoint: fast }
  authentication: { superuser: { username: node }, replication: { username: replicator, password: example } }
  parameters: { unix_socket_directories: /tmp }
