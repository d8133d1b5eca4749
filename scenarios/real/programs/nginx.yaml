# yaml-language-server: $schema=../../schema.json
# nginx: clients upload and download files.
format: 1
extends: answers.yaml
cluster:
  nodes: 1
  system:
    program: "nginx -p {data} -c /app/nginx.conf -e /dev/stderr"
    read: "GET :8080/{key}"
    write: "PUT :8080/{key} {value}"
