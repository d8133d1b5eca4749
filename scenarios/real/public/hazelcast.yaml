# yaml-language-server: $schema=../../schema.json
# Hazelcast 5.7, with two copies of each entry in memory. It claims to survive neither a partition nor
# the loss of several members. Each incident takes about half a processor minute.
# Install: mvn dependency:copy -Dartifact=com.hazelcast:hazelcast:5.7.0 -DoutputDirectory=.
format: 1
extends: builtin:servers/eventual.yaml
cluster:
  nodes: 3
  replication: 2
  system:
    program: >-
      java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -Xmx256m
      -Dhazelcast.config=/etc/hazelcast.yaml -cp hazelcast-5.7.0.jar
      com.hazelcast.core.server.HazelcastMemberStarter
    files:
      /etc/hazelcast.yaml:
        text: |
          hazelcast:
            properties: { hazelcast.phone.home.enabled: false }
            network:
              rest-api:
                enabled: true
                endpoint-groups: { DATA: { enabled: true }, HEALTH_CHECK: { enabled: true } }
              join:
                auto-detection: { enabled: false }
                tcp-ip: { enabled: true, member-list: [{peers}] }
    ready: "GET :5701/hazelcast/health/ready"
    read: "GET :5701/hazelcast/rest/maps/test/{key}"
    write: "POST :5701/hazelcast/rest/maps/test/{key} {value}"
    remove: "DELETE :5701/hazelcast/rest/maps/test/{key}"
nemesis:
  tolerates: [kills, power-loss, stops, pauses, delays]
incidents: standard
# A read goes to the owner of its key, so the copies cannot be compared.
check: [acknowledged-writes-survive]
