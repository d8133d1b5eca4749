# yaml-language-server: $schema=../schema.json
# Node-3's repair replaces its newer writes with the older ones.
format: 1
name: promise-merge-never-regresses-without-agreeing-clocks
extends: acknowledged-writes-survive-without-agreeing-clocks.yaml
check: [merge-never-regresses]
expect: { violates: [merge-never-regresses] }
