# yaml-language-server: $schema=../../schema.json
# Tarantool 2.6.0, with a fixed primary and a synchronous space. In the incident slow-disk-load, the
# primary rolls back writes that its replicas keep.
# Install: sudo apt-get install tarantool
format: 1
extends: builtin:servers/eventual.yaml
cluster:
  nodes: 3
  system:
    settings: { root: /., client: "{root}/usr/bin/tarantool {root}/usr/bin/tarantoolctl connect" }
    program: "{root}/usr/bin/tarantool /etc/instance.lua"
    files:
      /etc/instance.lua:
        text: |
          box.cfg({
            work_dir = '{data}', listen = 3301, read_only = {number} ~= 1, wal_mode = 'fsync',
            replication = { {peers|'{address}:3301'} }, replication_connect_quorum = 2,
            replication_synchro_quorum = 2, feedback_enabled = false,
          })
          box.once('schema', function()
            box.schema.user.grant('guest', 'super')
            box.schema.space.create('kv', { is_sync = true }):create_index('key', { parts = { 1, 'string' } })
          end)
    ready: { run: "{client} localhost:3301", input: "box.space.kv:len()", output: "^- \\d" }
    write:
      run: "{client} node-1:3301"
      input: "box.space.kv:replace({ [[{key}]], [[{value}]] }) and 'done'"
      output: "^- done"
    remove:
      run: "{client} node-1:3301"
      input: "(box.space.kv:delete([[{key}]]) or true) and 'done'"
      output: "^- done"
    read:
      run: "{client} localhost:3301"
      input: "(box.space.kv:get([[{key}]]) or { 0, 'missing' })[2]"
      output: "^- (client.*)$"
      null-if: "reply ~ ^- missing$"
nemesis:
  value-size: 8KiB
  tolerates: [kills, cluster-kills, power-loss, cluster-power-loss, stops, pauses, partitions, slow-disks]
incidents: standard
