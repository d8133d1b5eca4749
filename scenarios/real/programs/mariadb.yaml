# yaml-language-server: $schema=../../schema.json
# MariaDB, queried with its command-line client.
format: 1
extends: keeps.yaml
cluster:
  nodes: 1
  system:
    program: "sh mariadb.sh"
    client: "python3 ask-sql.py mariadb -h {address} -D store -Nse"
    ready: ":3306"
