# yaml-language-server: $schema=../../schema.json
# HAProxy in front of the Python server on node-1.
format: 1
extends: answers.yaml
cluster:
  nodes: 2
  system:
    processes:
      store: "python3 store.py"
      proxy: "haproxy -db -f haproxy.cfg"
    read: "GET :8081/{key}"
    write: "PUT :8081/{key} {value}"
