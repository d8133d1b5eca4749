# yaml-language-server: $schema=../../schema.json
# PostgreSQL, queried with psql.
format: 1
extends: keeps.yaml
cluster:
  nodes: 1
  system:
    first-start: "initdb -D {data}/db --auth trust"
    program: "postgres -D {data}/db -k {data} -h {address} -c hba_file=/etc/pg_hba.conf"
    files: { /etc/pg_hba.conf: { text: "host all all all trust\n" } }
    environment: "PATH=/usr/lib/postgresql/15/bin:/usr/bin:/bin"
    client: "python3 ask-sql.py psql -h {address} -U node -d postgres -qtAc"
    ready: ":5432"
