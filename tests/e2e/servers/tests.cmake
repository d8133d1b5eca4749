# Unmodified programs on the simulated Linux, and the oracles of that Linux and of their verdicts.
file(GLOB areas CONFIGURE_DEPENDS RELATIVE ${here}/oracles/linux oracles/linux/*_cases.py)
list(TRANSFORM areas REPLACE "_cases.py$" "")
foreach(area IN LISTS areas)
  set(tier default)
  if(area MATCHES "^(ext4|scheduling)$")
    set(tier extended)
  endif()
  rejoin_test("oracles/linux: conformance of ${area}" TIER ${tier} TARGETS rejoin
    PACKAGES python3-psutil procps iproute2 lsof
    COMMAND python3 -B ${here}/oracles/linux/run.py ${rejoin} ${area})
endforeach()
rejoin_test("oracles/linux: the ext4 model allows what a loop image keeps" TIER extended PACKAGES e2fsprogs
  COMMAND python3 -B ${here}/oracles/linux/loop_image.py)
rejoin_test("e2e/servers: searches find the mistakes of a Go and of a Java server" TIER extended
  TARGETS rejoin PACKAGES ${go} ${java} COMMAND ${here}/e2e/servers/mistakes.sh ${rejoin})
rejoin_test("e2e/servers: searches find the mistakes of Maelstrom nodes in Python, Go and Java" TIER nightly
  TARGETS rejoin PACKAGES ${go} ${java} COMMAND ${here}/e2e/servers/maelstrom.sh ${rejoin})
rejoin_test("e2e/servers: correct Maelstrom nodes pass each workload, and mistakes fail" TIER extended
  TARGETS rejoin COMMAND python3 -B ${here}/e2e/servers/maelstrom_workloads.py ${rejoin})
rejoin_test("e2e/servers: each program of the manual's table does what its row says" TIER nightly
  TARGETS rejoin PACKAGES ${go} ${java} rustc@rustc nodejs@node socat
  COMMAND ${here}/e2e/servers/programs.sh ${rejoin})
foreach(subject Clocks Dates Mounts Volumes)
  rejoin_test("e2e/machine: ${subject}" TIER default TARGETS rejoin PACKAGES openssl
    COMMAND python3 -B ${here}/e2e/machine/machine.py ${rejoin} ${subject})
endforeach()
rejoin_test("e2e/cli: real programs keep to the limits of time and memory" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/cli/long_work.py ${rejoin} Programs)
foreach(subject AspNet Rustls)
  rejoin_test("e2e/machine: ${subject}" TIER nightly TARGETS rejoin PACKAGES openssl
    COMMAND python3 -B ${here}/e2e/machine/machine.py ${rejoin} ${subject})
endforeach()
foreach(subject Roles Setup Operators Leader Drivers Assertions BadInput Searches)
  rejoin_test("e2e/servers: deployment, ${subject}" TIER default TARGETS rejoin
    COMMAND python3 -B ${here}/e2e/servers/deployment.py ${rejoin} ${subject})
endforeach()
foreach(subject Searches Assertions Signals Upgrades Patterns Targets Mistakes)
  rejoin_test("e2e/servers: operators, ${subject}" TIER default TARGETS rejoin
    COMMAND python3 -B ${here}/e2e/servers/operators.py ${rejoin} ${subject})
endforeach()
foreach(class IN ITEMS Outcomes Features)
  rejoin_test("e2e/protocols: ${class}" TIER default TARGETS rejoin PACKAGES openssl python3-h2 python3-protobuf
    COMMAND python3 -B ${here}/e2e/protocols/scenarios.py ${rejoin} ${class})
endforeach()
rejoin_test("e2e/deployments: nodes that differ, localhost, names, start order and restarts" TIER default
  TARGETS rejoin COMMAND python3 -B ${here}/e2e/deployments/scenarios.py ${rejoin})
rejoin_test("e2e/deployments: init takes commands, and says why a cluster does not come up" TIER default
  TARGETS rejoin COMMAND python3 -B ${here}/e2e/deployments/init.py ${rejoin} Commands Trouble)
rejoin_test("e2e/deployments: etcd from a Procfile" TIER extended TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/deployments/init.py ${rejoin} Etcd)
rejoin_test("e2e/deployments: Redis with Sentinels from a Compose file" TIER extended TARGETS rejoin
  PACKAGES umoci skopeo STEPS compose COMMAND python3 -B ${here}/e2e/deployments/init.py ${rejoin} Compose)
rejoin_test("e2e/protocols: connections are shared safely, and every reply ends" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/protocols/connections.py ${rejoin})
rejoin_test("e2e/protocols: init derives requests from curl and from COMMAND" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/protocols/init.py ${rejoin} Basics)
rejoin_test("e2e/protocols: init with OpenAPI, TLS, S3 and commands" TIER extended TARGETS rejoin
  PACKAGES openssl COMMAND python3 -B ${here}/e2e/protocols/init.py ${rejoin} Shapes)
rejoin_test("e2e/protocols: the checkup covers other roles, and says what it did not test" TIER default
  TARGETS rejoin COMMAND python3 -B ${here}/e2e/protocols/habits.py ${rejoin} Checkup Kernel)
rejoin_test("e2e/protocols: init with the habits of public stores" TIER nightly
  TARGETS rejoin COMMAND python3 -B ${here}/e2e/protocols/habits.py ${rejoin} Requests Clusters Failover)
rejoin_test("e2e/protocols: init with gRPC" TIER extended TARGETS rejoin
  PACKAGES openssl python3-h2 python3-protobuf COMMAND python3 -B ${here}/e2e/protocols/init.py ${rejoin} Grpc)
rejoin_test("e2e/protocols: init tests etcd through gRPC with TLS" TIER nightly TARGETS rejoin
  PACKAGES openssl COMMAND python3 -B ${here}/e2e/protocols/servers.py ${rejoin} Etcd)
rejoin_test("e2e/protocols: init tests Redis through redis-cli" TIER extended TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/protocols/servers.py ${rejoin} CommandLine)
foreach(store Openldap Tarantool Valkey Seaweedfs Hazelcast)
  rejoin_test("e2e/protocols: the scenario of ${store} shows what it says" TIER nightly TARGETS rejoin
    PACKAGES default-jre-headless@java maven@mvn
    COMMAND python3 -B ${here}/e2e/protocols/public.py ${rejoin} ${store})
endforeach()
foreach(server Minio Couchdb)
  rejoin_test("e2e/protocols: init tests ${server} from conda-forge" TIER nightly TARGETS rejoin
    PACKAGES curl COMMAND python3 -B ${here}/e2e/protocols/servers.py ${rejoin} ${server})
endforeach()
rejoin_test("e2e/servers: outages of external systems" TIER extended TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/servers/outages.py ${rejoin})
rejoin_test("e2e/servers: failures that need a weaker file system than ext4" TIER extended TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/cluster/checkup_reports.py ${rejoin} Filesystems)
rejoin_test("e2e/servers: the checkup passes logkv, and finds two of its bugs" TIER extended
  TARGETS rejoin PACKAGES ${go} COMMAND python3 -B ${here}/e2e/servers/checkup.py ${rejoin} Logkv)
rejoin_test("e2e/servers: the checkup passes Redis" TIER extended
  TARGETS rejoin COMMAND ${here}/e2e/servers/correct_servers.sh ${rejoin} 0 redis)
rejoin_test("e2e/servers: shardkv and slotdb pass the checkup and 4 seeds after it" TIER nightly
  TARGETS rejoin PACKAGES ${go} nodejs@node COMMAND python3 -B ${here}/e2e/servers/checkup.py ${rejoin} Sharded)
rejoin_test("e2e/servers: etcd and Redis pass the checkup and 4 seeds after it" TIER nightly
  TARGETS rejoin COMMAND ${here}/e2e/servers/correct_servers.sh ${rejoin} 4 etcd redis)
rejoin_test("e2e/servers: etcd and Redis pass the checkup and 20 seeds after it" TIER campaign
  TARGETS rejoin COMMAND ${here}/e2e/servers/correct_servers.sh ${rejoin} 20 etcd redis)
rejoin_test("e2e/servers: the example stores pass the checkup and five minutes of seeds" TIER campaign
  TARGETS rejoin PACKAGES ${go} nodejs@node COMMAND python3 -B ${here}/../bench/services.py ${rejoin} "[.]none$")
rejoin_test("e2e/servers: lasting harm to external systems" TIER extended TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/servers/lasting_harm.py ${rejoin})
rejoin_test("e2e/servers: leaks and needless traffic" TIER extended TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/servers/resources.py ${rejoin} Mistakes)
rejoin_test("e2e/servers: growth and traffic that look like mistakes" TIER nightly TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/servers/resources.py ${rejoin} Lookalikes)
rejoin_test("e2e/servers: the example drivers name what they cannot do" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/servers/drivers.py ${rejoin} Causes)
rejoin_test("e2e/servers: the SQL driver serves the models" TIER nightly TARGETS rejoin
  PACKAGES postgresql-15 python3-psycopg2 COMMAND python3 -B ${here}/e2e/servers/drivers.py ${rejoin} Sql)
rejoin_test("e2e/servers: blind spots, Timing" TIER nightly TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/servers/blind_spots.py ${rejoin} Timing)
foreach(subject Searches Damage Replicas Reports Root)
  rejoin_test("e2e/servers: blind spots, ${subject}" TIER extended TARGETS rejoin
    COMMAND python3 -B ${here}/e2e/servers/blind_spots.py ${rejoin} ${subject})
endforeach()
foreach(subject Waiting Replicas Crashes Searches Computing)
  rejoin_test("e2e/servers: a user's own server, ${subject}" TIER extended TARGETS rejoin
    PACKAGES ${go} COMMAND python3 -B ${here}/e2e/servers/own_server.py ${rejoin} ${subject})
endforeach()
rejoin_test("e2e/servers: sharding, owners and claims of repair" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/servers/sharding.py ${rejoin} Ownership Claims Gains Hosted BadInput)
rejoin_test("e2e/servers: sharding, departures and guards" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/servers/sharding_members.py ${rejoin})
rejoin_test("e2e/servers: sharding, the forms of answers" TIER extended TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/servers/sharding.py ${rejoin} Answers Owners)
rejoin_test("e2e/servers: own copies, behind forwarded reads and refusals" TIER extended TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/servers/own_copies.py ${rejoin})
rejoin_test("oracles/defects: no defect passes a sample of the files that describe a store" TIER extended
  TARGETS rejoin COMMAND python3 -B ${here}/oracles/defects/run.py ${rejoin} --only ^check_file)
rejoin_test("oracles/defects: no defect passes a sample of the files that init writes" TIER extended
  TARGETS rejoin COMMAND python3 -B ${here}/oracles/defects/run.py ${rejoin} --only ^check_init)
# These strides reach every design, every defect and every description.
rejoin_test("oracles/defects: no defect passes every 23rd file that describes a store" TIER nightly
  TARGETS rejoin COMMAND python3 -B ${here}/oracles/defects/run.py ${rejoin} --all --only ^check_file --every 23)
rejoin_test("oracles/defects: no defect passes every 8th file that init writes" TIER nightly
  TARGETS rejoin COMMAND python3 -B ${here}/oracles/defects/run.py ${rejoin} --all --only ^check_init --every 8)
foreach(reads local forward on-miss quorum)
  rejoin_test("oracles/defects: no defect passes any file, with reads=${reads}" TIER campaign TARGETS rejoin
    COMMAND python3 -B ${here}/oracles/defects/run.py ${rejoin} --all --only reads=${reads})
endforeach()
foreach(subject rounds init)
  rejoin_test("e2e/servers: sharding, ${subject}" TIER nightly TARGETS rejoin
    COMMAND python3 -B ${here}/e2e/servers/sharding_${subject}.py ${rejoin})
endforeach()
rejoin_test("e2e/servers: values, the path of a write" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/servers/values.py ${rejoin} Paths)
rejoin_test("e2e/servers: values, encodings, moments, repairs and fixes" TIER nightly TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/servers/values.py ${rejoin} Encodings Moments LateSteps Repairs Matrix Fixes)
rejoin_test("e2e/servers: values, the cost of a repair agrees with a service's counters" TIER nightly
  TARGETS rejoin PACKAGES ${go} COMMAND python3 -B ${here}/e2e/servers/values.py ${rejoin} Accuracy)
rejoin_test("e2e/servers: crash reports of Python, and rejected responses" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/servers/crash_reports.py ${rejoin} Python Responses)
rejoin_test("e2e/servers: crash reports of other runtimes" TIER extended TARGETS rejoin
  PACKAGES ${go} ${java} rustc@rustc nodejs@node
  COMMAND python3 -B ${here}/e2e/servers/crash_reports.py ${rejoin} Runtimes)
rejoin_test("e2e/servers: gdb, tshark and sanitizers work with a run" TIER extended TARGETS rejoin
  PACKAGES gdb tshark COMMAND python3 -B ${here}/e2e/servers/blind_spots.py ${rejoin} Tools)
rejoin_test("e2e/servers: a node runs from a tree of debootstrap" TIER nightly TARGETS rejoin
  PACKAGES debootstrap fakeroot COMMAND python3 -B ${here}/e2e/servers/blind_spots.py ${rejoin} Debootstrap)
rejoin_test("e2e/servers: Patroni, Redis Cluster and the Go store survive a failover" TIER nightly
  TARGETS rejoin PACKAGES ${go} patroni python3-etcd
  COMMAND ${here}/e2e/servers/clusters.sh ${rejoin} patroni redis-cluster raft-store)
foreach(system redis postgres memberlist)
  rejoin_test("e2e/servers: the model of ${system} has the timing of the real program" TIER nightly
    TARGETS rejoin PACKAGES ${go} patroni python3-etcd
    COMMAND ${here}/e2e/servers/presets.sh ${rejoin} ${system})
endforeach()
foreach(system etcd nats rabbitmq redis zookeeper)
  set(tier nightly)
  if(system STREQUAL etcd)
    set(tier extended)
  endif()
  rejoin_test("e2e/servers: ${system} does what its scenarios expect" TIER ${tier} TARGETS rejoin
    COMMAND ${here}/e2e/servers/servers.sh ${rejoin} ${system})
endforeach()
rejoin_test("e2e/serve: real nodes survive simulated power losses" TIER extended TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/serve/agreement.py ${rejoin} PowerLoss)
rejoin_test("e2e/servers: etcd and Raft groups give the same kind of answer" TIER extended TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/servers/etcd_agrees.py ${rejoin})
