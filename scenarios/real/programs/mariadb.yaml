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
    ready: ":3306"
    # Keys and values, such as key-1 and client-1/7, contain no quotes that SQL would need escaped.
    read:
      run: mariadb -h {address} -D store -Nse "SELECT value FROM store WHERE name = '{key}'"
    write:
      run: mariadb -h {address} -D store -Nse "REPLACE INTO store VALUES ('{key}', '{value}')"
    remove:
      run: mariadb -h {address} -D store -Nse "DELETE FROM store WHERE name = '{key}'"
  setup:
    - run: mariadb -h {address} -D store -Nse "CREATE TABLE store (name VARCHAR(99) PRIMARY KEY, value TEXT)"
