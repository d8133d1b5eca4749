# yaml-language-server: $schema=../schema.json
# The join of jump-join.yaml with rendezvous hashing, which moves the same share.
format: 1
name: rendezvous-join
extends: jump-join.yaml
cluster: { placement: rendezvous }
