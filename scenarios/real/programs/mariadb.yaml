# yaml-language-server: $schema=../../schema.json
# MariaDB, queried with its command-line client.
format: 1
extends: keeps.yaml
cluster:
  nodes: 1
  system:
    first-start:
      - "mariadbd --no-defaults --datadir={data} --bootstrap"
      # MariaDB treats each subdirectory as a database.
      - "mkdir {data}/store"
    program: >-
      mariadbd --no-defaults --datadir={data} --socket={data}/socket --bind-address={address}
      --skip-grant-tables
    client: "python3 ask-sql.py mariadb -h {address} -D store -Nse"
    ready: ":3306"
