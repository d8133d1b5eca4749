# yaml-language-server: $schema=../../schema.json
# A shell script server, which socat starts for each connection.
format: 1
extends: keeps.yaml
cluster:
  nodes: 1
  system:
    program: "socat TCP-LISTEN:8080,fork,reuseaddr EXEC:'sh store.sh'"
    read: "GET :8080/{key}"
    write: "PUT :8080/{key} {value}"
