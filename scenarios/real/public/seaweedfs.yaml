# yaml-language-server: $schema=../../schema.json
# SeaweedFS 4.18, with two copies of each file. Although the writes ask for a sync, the incident
# volumes-lose-power loses some, because only the primary's data file is synced.
# Install: micromamba create -p ./env -c conda-forge seaweedfs=4.18
format: 1
extends: builtin:servers/linearizable.yaml
cluster:
  system: { settings: { root: ./env, weed: "{root}/bin/weed", join: "-ip={address} -master={master:9333}" } }
  roles:
    filer:
      nodes: 1
      program: "{weed} filer {join} -defaultStoreDir={data} -defaultReplicaPlacement=001"
      read: "GET :8888/files/{key}"
      write: "PUT :8888/files/{key}?fsync=true {value}"
      remove: "DELETE :8888/files/{key}"
    volume: { nodes: 3, program: "{weed} volume {join} -dir={data} -max=20", ready: ":8080" }
    master:
      nodes: 1
      data: false
      program: "{weed} master -ip={address} -mdir={data} -volumeSizeLimitMB=100"
      ready: ":9333"
nemesis:
  from: 25s # The master accepts no writes at first.
  tolerates: [kills, cluster-kills, power-loss, cluster-power-loss, stops, pauses, partitions]
incidents:
  standard: true
  volumes-lose-power:
    about: all volume servers lose power
    checkup: { needs: [cluster-power-loss] }
    timeline:
      - { write: key-1 }
      - label: rounds
        for-each: 3
        steps:
          - { after: 10s, write: each-turn-1..each-turn-8 }
          - { crash: role(volume), for: 1s }
          - { after: 10s, wait: true }
