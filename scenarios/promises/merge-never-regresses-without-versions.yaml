# yaml-language-server: $schema=../schema.json
# Node-3's repair replaces its newer values with node-1's old ones.
format: 1
name: promise-merge-never-regresses-without-versions
extends: acknowledged-writes-survive-without-versions.yaml
check: [merge-never-regresses]
expect: { violates: [merge-never-regresses] }
