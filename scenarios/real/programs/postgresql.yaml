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
    ready: ":5432"
    # Keys and values, such as key-1 and client-1/7, contain no quotes that SQL would need escaped.
    read:
      run: psql -h {address} -d postgres -tAc "SELECT value FROM store WHERE name = '{key}'"
    write:
      run: >-
        psql -h {address} -d postgres -tAc
        "INSERT INTO store VALUES ('{key}', '{value}') ON CONFLICT (name) DO UPDATE SET value = excluded.value"
    remove:
      run: psql -h {address} -d postgres -tAc "DELETE FROM store WHERE name = '{key}'"
  setup:
    - run: psql -h {address} -d postgres -tAc "CREATE TABLE store (name text PRIMARY KEY, value text)"
