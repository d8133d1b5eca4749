# yaml-language-server: $schema=../schema.json
# With repairs limited to half of each port, the health checks of repair-storm get through.
format: 1
name: repair-storm-throttled
extends: repair-storm.yaml
fetch: { throttle: 500kB }
expect: { violates: [] }
