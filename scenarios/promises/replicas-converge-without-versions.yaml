# yaml-language-server: $schema=../schema.json
# Like `replicas-converge-kept`, without versions. Two replicas that differ swap their values, and still
# differ.
format: 1
name: promise-replicas-converge-without-versions
extends: replicas-converge-kept.yaml
versions: none
expect: { violates: [replicas-converge] }
