# yaml-language-server: $schema=../../schema.json
# PostgreSQL, queried with psql.
format: 1
extends: keeps.yaml
cluster:
  nodes: 1
  system:
    program: "sh postgresql.sh"
    environment: "PATH=/usr/lib/postgresql/15/bin:/usr/bin:/bin"
    client: "python3 ask-sql.py psql -h {address} -U node -d postgres -qtAc"
    ready: ":5432"
