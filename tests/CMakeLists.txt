# Every test, with its tier and what it needs.
# sim/manual/internals/contributing.md says what belongs in which tier.
include(support/runner/register.cmake)
enable_language(C)
set(here ${CMAKE_CURRENT_SOURCE_DIR})
set(rejoin ${PROJECT_BINARY_DIR}/rejoin)
set(go golang-go@go)
set(java default-jdk-headless@javac)

# ---- doctest cases -------------------------------------------------------------------------------
file(GLOB support CONFIGURE_DEPENDS support/*.cpp)
add_library(rejoin_test_support STATIC ${support})
target_link_libraries(rejoin_test_support PUBLIC rejoin_flags rapidcheck doctest::doctest)
# Without a try block around each, assertions compile much faster. An exception still fails the case.
target_compile_definitions(rejoin_test_support PUBLIC DOCTEST_CONFIG_SUPER_FAST_ASSERTS
  REJOIN_SOURCE_DIR="${PROJECT_SOURCE_DIR}" REJOIN_BINARY_DIR="${PROJECT_BINARY_DIR}")
# Only the code under test needs the optimiser, which takes minutes over assertion macros.
# With headers precompiled at -O2, g++ 12 then warns falsely inside std::regex. The quick build of the
# same files keeps that warning on.
target_compile_options(rejoin_test_support PUBLIC $<$<CONFIG:Release>:-Og>
  $<$<AND:$<CONFIG:Release>,$<CXX_COMPILER_ID:GNU>>:-Wno-maybe-uninitialized>)
target_precompile_headers(rejoin_test_support REUSE_FROM rejoin_precompiled)
rejoin_unity(rejoin_test_support)
# machines.cpp needs the kernel, which not every suite links.
set_source_files_properties(support/machines.cpp support/test_main.cpp PROPERTIES
  SKIP_UNITY_BUILD_INCLUSION ON)

# Protocols, the whole node included, are tested without any library of sim/.
rejoin_suite(data FOLDERS protocols/reconcile protocols/versions protocols/store protocols/client
    protocols/sync protocols/sync/hints protocols/sync/mechanisms protocols/replication
  LINK rejoin_protocols rejoin_model)
rejoin_suite(consensus FOLDERS model protocols/log protocols/raft protocols/membership
    protocols/partitioning protocols/coordinator protocols/node protocols/assembly
  LINK rejoin_protocols rejoin_model)
rejoin_suite(kernel FOLDERS sim/distributions sim/kernel sim/faults LINK rejoin_kernel rejoin_model)
rejoin_suite(invariants FOLDERS sim/history sim/history/workloads sim/invariants sim/invariants/checkers
    sim/invariants/checkers/audits sim/invariants/checkers/clients sim/invariants/checkers/cluster
    sim/invariants/checkers/data sim/invariants/checkers/liveness sim/invariants/checkers/programs
    sim/invariants/checkers/raft sim/invariants/reads
  LINK rejoin_invariants rejoin_checkers rejoin_model)

# External systems: a library in C, and a program that makes nearly every system call.
add_library(rejoin_test_system MODULE sim/hosting/system.c)
target_include_directories(rejoin_test_system PRIVATE ${PROJECT_SOURCE_DIR})
# Libraries that were compiled with the header of the last release must keep working.
add_library(rejoin_test_released MODULE sim/hosting/system.c)
target_include_directories(rejoin_test_released PRIVATE sim/hosting/released)
add_library(rejoin_test_lists MODULE sim/hosting/lists.c)
target_include_directories(rejoin_test_lists PRIVATE ${PROJECT_SOURCE_DIR})
rejoin_suite(run FOLDERS sim/system sim/run sim/run/recovery sim/hosting sim/hosting/trace sim/os
    sim/scenario e2e/parsers
  LINK ${REJOIN_ALL}
  TARGETS rejoin_test_system rejoin_test_released rejoin_test_lists)
target_compile_definitions(run_test PRIVATE REJOIN_TEST_SYSTEM="$<TARGET_FILE:rejoin_test_system>"
  REJOIN_TEST_RELEASED="$<TARGET_FILE:rejoin_test_released>"
  REJOIN_TEST_LISTS="$<TARGET_FILE:rejoin_test_lists>")
rejoin_suite(wire FOLDERS sim/servers/clients/wire LINK rejoin_wire rejoin_model)
rejoin_suite(schema FOLDERS sim/scenario/schema TIER extended
  LINK ${REJOIN_ALL}
  PACKAGES libvalijson-dev)
rejoin_suite(explore FOLDERS reports e2e/exponents sim/play sim/explore sim/explore/campaign
    sim/explore/compare sim/explore/enumerate sim/explore/explain sim/explore/fuzz sim/explore/shrink
    oracles/metamorphic
  LINK rejoin_play ${REJOIN_ALL}
  TARGETS rejoin EXTENDED_TARGETS rejoin-hunt)
rejoin_suite(app FOLDERS sim/app sim/init sim/init/deployments sim/init/requests
    sim/serve e2e/cli e2e/compare oracles/digests rules/manual
  LINK ${REJOIN_ALL}
  TARGETS rejoin rejoin_digest_table PACKAGES git
  EXTENDED_TARGETS rejoin-hunt EXTENDED_PACKAGES fish zsh groff-base mandoc)
if(REJOIN_REAL)
  target_compile_definitions(rejoin_test_support INTERFACE REJOIN_REAL)
  find_package(Threads REQUIRED)
  add_executable(rejoin_conform sim/servers/host/conform.c)
  target_compile_options(rejoin_conform PRIVATE -O1 -Wall -Wextra)
  target_link_libraries(rejoin_conform PRIVATE Threads::Threads)
  rejoin_suite(servers FOLDERS sim/servers/host sim/servers/images sim/servers/linux
    LINK ${REJOIN_SYSTEMS}
    TARGETS rejoin rejoin_conform EXTENDED_PACKAGES umoci skopeo)
  target_compile_definitions(rejoin_test_support INTERFACE
    REJOIN_CONFORM="$<TARGET_FILE:rejoin_conform>")
else()
  rejoin_suite(servers FOLDERS sim/servers/images LINK ${REJOIN_SYSTEMS} EXTENDED_PACKAGES umoci skopeo)
  rejoin_record_needs(unsupported sim/servers/host default)
  rejoin_record_needs(unsupported sim/servers/linux default)
endif()
rejoin_suite(tidy FOLDERS rules/tidy e2e/dev LINK rejoin_model)
target_link_libraries(tidy_test PRIVATE ${re2})
target_compile_definitions(tidy_test PRIVATE REJOIN_CXX="${CMAKE_CXX_COMPILER}")
# It replaces operator new, to count allocations.
rejoin_suite(scale FOLDERS e2e/scale TIER extended OWN_ALLOCATOR LINK ${REJOIN_CORE})
# Planted bugs: each must break the claim about it, in Raft alone and in the whole simulator.
rejoin_suite(raft_hunt FOLDERS protocols/raft SUFFIX hunt TIER extended
  LINK rejoin_protocols_hunt rejoin_model)
rejoin_suite(hunt FOLDERS oracles/mutants TIER extended
  LINK rejoin_scenario ${REJOIN_CORE} rejoin_protocols_hunt)

# ---- Whole clusters, through the program ---------------------------------------------------------
foreach(subject detectors incidents measurements operator_steps preload primary raft_groups
    search_reports availability
    rebalancing reconciliation verdicts combinations controls presets refill causes audits promotion wording
    procedures write_fates fault_ends first_screen omissions as_asked absent_replicas one_cause lasting_harm
    limits)
  rejoin_test("e2e/cluster: ${subject}" TIER default TARGETS rejoin
    COMMAND python3 -B ${here}/e2e/cluster/${subject}.py ${rejoin})
endforeach()
rejoin_test("e2e/cluster: the checkup in the reports of a search" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/cluster/checkup_reports.py ${rejoin} Store)
rejoin_test("e2e/cluster: excuses" TIER extended TARGETS rejoin-hunt
  COMMAND python3 -B ${here}/e2e/cluster/excuses.py $<TARGET_FILE:rejoin-hunt>)
rejoin_test("e2e/cluster: excuses for outages" TIER extended TARGETS rejoin-hunt
  COMMAND python3 -B ${here}/e2e/cluster/service_excuses.py $<TARGET_FILE:rejoin-hunt>)
rejoin_test("oracles/availability: majority-serves agrees with the client history" TIER extended
  TARGETS rejoin COMMAND python3 -B ${here}/oracles/availability/run.py ${rejoin})
rejoin_test("oracles/ownership: verdicts on sharded systems follow from their nodes' answers" TIER extended
  TARGETS rejoin COMMAND python3 -B ${here}/oracles/ownership/run.py ${rejoin})
rejoin_test("e2e/cluster: later faults, limits and expectations hide no failure" TIER extended
  TARGETS rejoin-hunt COMMAND python3 -B ${here}/e2e/cluster/monotonic_verdicts.py $<TARGET_FILE:rejoin-hunt>)
rejoin_test("e2e/cluster: only faults that could delay a recovery restart its bound" TIER default
  TARGETS rejoin COMMAND python3 -B ${here}/e2e/cluster/restarted_bounds.py ${rejoin})
rejoin_test("e2e/cluster: each preset breaks only what its design explains" TIER extended
  TARGETS rejoin COMMAND python3 -B ${here}/e2e/cluster/preset_searches.py ${rejoin})
rejoin_test("e2e/cluster: each preset breaks only what its design explains, in long searches" TIER nightly
  TARGETS rejoin COMMAND python3 -B ${here}/e2e/cluster/preset_searches.py ${rejoin} --seeds 50001..50500)
rejoin_test("e2e/cluster: everything" TIER nightly TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/cluster/everything.py ${rejoin})
rejoin_test("oracles/search: mutants, and searches for planted bugs" TIER extended TARGETS rejoin-hunt
  COMMAND python3 -B ${here}/oracles/search/self_test.py $<TARGET_FILE:rejoin-hunt>)
rejoin_test("oracles/causes: the causes of generated failures are true" TIER extended TARGETS rejoin
  COMMAND python3 -B ${here}/oracles/causes/run.py ${rejoin})
rejoin_test("oracles/causes: the cures of generated failures remove the harm" TIER extended TARGETS rejoin
  COMMAND python3 -B ${here}/oracles/causes/cures.py ${rejoin})
rejoin_test("oracles/causes: the causes of a thousand failures are true" TIER nightly TARGETS rejoin
  COMMAND python3 -B ${here}/oracles/causes/run.py ${rejoin} --seed 1001 --failures 1000)
rejoin_test("oracles/causes: more preloaded keys do not change a cause" TIER extended TARGETS rejoin
  COMMAND python3 -B ${here}/oracles/causes/sizes.py ${rejoin} --failures 10)
rejoin_test("oracles/causes: more preloaded keys change none of 200 causes" TIER nightly TARGETS rejoin
  COMMAND python3 -B ${here}/oracles/causes/sizes.py ${rejoin} --seed 1001 --failures 200)
rejoin_test("e2e/cli: inputs are not overwritten, and names may start with x-" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/cli/inputs.py ${rejoin})
rejoin_test("e2e/cli: time limits end endless runs, and long work prints lines" TIER default
  TARGETS rejoin COMMAND python3 -B ${here}/e2e/cli/long_work.py ${rejoin} Store)
rejoin_test("e2e/cli: help, lists, hints and flags serve a new user at 80 columns" TIER default
  TARGETS rejoin COMMAND python3 -B ${here}/e2e/cli/first_hour.py ${rejoin})
rejoin_test("oracles/requests: a sample of searches reports every absent fault" TIER default
  TARGETS rejoin COMMAND python3 -B ${here}/oracles/requests/run.py ${rejoin} --every 37)
rejoin_test("oracles/requests: a larger sample reports them, and agrees with single runs" TIER extended
  TARGETS rejoin COMMAND python3 -B ${here}/oracles/requests/run.py ${rejoin} --every 7)
rejoin_test("oracles/requests: searches report every absent fault, and agree with single runs" TIER nightly
  TARGETS rejoin COMMAND python3 -B ${here}/oracles/requests/run.py ${rejoin})
rejoin_test("oracles/metamorphic: commands and their outputs agree" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/oracles/metamorphic/commands.py ${rejoin})
rejoin_test("oracles/procedures: the oracle tells good histories from bad ones" TIER default
  COMMAND python3 -B ${here}/oracles/procedures/self_test.py)
rejoin_test("oracles/procedures: reports on generated timelines agree with the oracle" TIER default
  TARGETS rejoin COMMAND python3 -B ${here}/oracles/procedures/run.py ${rejoin} --seeds 1..400)
rejoin_test("oracles/procedures: corrected reports keep their exact counts" TIER default
  TARGETS rejoin COMMAND python3 -B ${here}/oracles/procedures/saved.py ${rejoin} corrected_reports)
rejoin_test("oracles/procedures: timelines that corrected the oracle keep their exact counts" TIER default
  TARGETS rejoin COMMAND python3 -B ${here}/oracles/procedures/saved.py ${rejoin} corrected_oracle)
rejoin_test("oracles/procedures: reports on thousands of timelines agree with it" TIER nightly
  TARGETS rejoin COMMAND python3 -B ${here}/oracles/procedures/run.py ${rejoin} --seeds 401..6000)
rejoin_test("e2e/released: files of the last release still open, and its failures still fail" TIER default
  TARGETS rejoin rejoin_test_released PACKAGES git
  COMMAND env REJOIN_TEST_RELEASED=$<TARGET_FILE:rejoin_test_released>
          python3 -B ${here}/e2e/released/released.py ${rejoin})
rejoin_test("e2e/compare: the risk of a winner" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/compare/risks.py ${rejoin} BuiltIn)
rejoin_test("e2e/compare: risks, remedies and the search of external winners" TIER extended
  TARGETS rejoin COMMAND python3 -B ${here}/e2e/compare/risks.py ${rejoin} BuiltInVariants External)
rejoin_test("e2e/compare: racing" TIER nightly TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/compare/racing.py ${rejoin})
foreach(subject whole_cost calculated)
  rejoin_test("e2e/compare: ${subject}" TIER extended TARGETS rejoin
    COMMAND python3 -B ${here}/e2e/compare/${subject}.py ${rejoin})
endforeach()
rejoin_test("e2e/compare: artefacts" TIER extended TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/compare/artefacts.py ${rejoin} Cases)
rejoin_test("e2e/compare: artefacts of generated questions" TIER nightly TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/compare/artefacts.py ${rejoin} Generated)
foreach(subject recommendations service equal_tests incidents candidates measured phases caveats)
  rejoin_test("e2e/compare: ${subject}" TIER default TARGETS rejoin
    COMMAND python3 -B ${here}/e2e/compare/${subject}.py ${rejoin})
endforeach()
rejoin_test("e2e/compare: reasons" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/compare/reasons.py ${rejoin} Cases)
rejoin_test("e2e/compare: reruns confirm the reasons of generated questions" TIER extended TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/compare/reasons.py ${rejoin} Many)
rejoin_test("e2e/compare: scaled runs estimate the full size" TIER nightly TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/compare/scaling.py ${rejoin})
rejoin_test("e2e/compare: generated questions" TIER nightly TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/compare/generated.py ${rejoin})
rejoin_test("e2e/cluster: staleness over time follows the WARS model" TIER nightly TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/cluster/staleness_curve.py ${rejoin})
rejoin_test("e2e/cluster: the published results are reproduced" TIER nightly TARGETS rejoin
  COMMAND ${here}/e2e/cluster/published.sh ${rejoin})
rejoin_test("e2e/cluster: the published results that need few trials are reproduced" TIER extended
  TARGETS rejoin COMMAND ${here}/e2e/cluster/published.sh ${rejoin} jump-join rendezvous-join
    rateless-iblt-4 raft-split-5 swim-suspicion)

rejoin_test("e2e/cli: every example of --help works" TIER nightly TARGETS rejoin rejoin-hunt
  STEPS playground compose COMMAND python3 -B ${here}/e2e/cli/help_examples.py ${rejoin})
rejoin_test("e2e/strategies: sync handlers in Python" TIER extended TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/strategies/handlers.py ${rejoin} Python)
rejoin_test("e2e/strategies: the starter in Go" TIER extended TARGETS rejoin PACKAGES ${go}
  COMMAND python3 -B ${here}/e2e/strategies/handlers.py ${rejoin} Go)
rejoin_test("e2e/cli: results keep apart, and the files of other tools are read" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/cli/files.py ${rejoin})
rejoin_test("e2e/cli: commands do all that their files ask for" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/cli/whole_files.py ${rejoin})
rejoin_test("e2e/cli: the data of a page agrees with the trace and the report" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/cli/pages.py ${rejoin})
rejoin_test("e2e/serve: commands, shutdown and bad input" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/serve/commands.py ${rejoin})
rejoin_test("e2e/serve: real nodes behave as simulated ones do" TIER extended TARGETS rejoin
  COMMAND python3 -B ${here}/e2e/serve/agreement.py ${rejoin} Agreement)

# ---- Searches and campaigns ----------------------------------------------------------------------
rejoin_test("sim/explore/fuzz: a lost log of one of two voters is not blamed on Raft" TIER default TARGETS rejoin
  PROPERTIES PASS_REGULAR_EXPRESSION "^PASS.*node-2 lost its log"
  COMMAND ${rejoin} run ${PROJECT_SOURCE_DIR}/scenarios/regressions/found/two-voters.yaml)
function(campaign_test subject tier)
  rejoin_test("e2e/campaign: ${subject}" TIER ${tier} TARGETS rejoin ${ARGN}
    PROPERTIES ENVIRONMENT REJOIN=${rejoin} COMMAND python3 -B ${here}/e2e/campaign/${subject}.py)
endfunction()
campaign_test(control_plane extended)
campaign_test(history extended PACKAGES git)
campaign_test(parallel nightly STEPS engines)
campaign_test(pods nightly)
campaign_test(saved extended)
campaign_test(slurm_errors extended)
campaign_test(slurm nightly STEPS engines PACKAGES iproute2)

# ---- Third-party checkers, on the histories and reports of rejoin --------------------------------
add_executable(rejoin_histories EXCLUDE_FROM_ALL oracles/porcupine/histories.cpp)
target_compile_definitions(rejoin_histories PRIVATE REJOIN_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
target_precompile_headers(rejoin_histories REUSE_FROM rejoin_precompiled)
target_link_libraries(rejoin_histories PRIVATE nlohmann_json::nlohmann_json)
rejoin_link(rejoin_histories ${REJOIN_RUNNER} ${REJOIN_SEARCH})
set_target_properties(rejoin_histories PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
rejoin_test("oracles/porcupine: agrees with `linearizable` on what the histories of runs are" TIER extended
  TARGETS rejoin_histories PACKAGES ${go}
  COMMAND ${here}/oracles/porcupine/judge.sh $<TARGET_FILE:rejoin_histories> 80)
rejoin_test("oracles/porcupine: agrees with `rejoin check` on random histories" TIER extended
  TARGETS rejoin PACKAGES ${go} COMMAND ${here}/oracles/porcupine/judge.sh ${rejoin} 2000 check)
foreach(by own checkers)
  rejoin_test("oracles/jepsen: histories are judged as `linearizable` does by ${by}" TIER extended
    TARGETS rejoin_histories COMMAND ${here}/oracles/jepsen/judge.sh $<TARGET_FILE:rejoin_histories> 40 ${by})
endforeach()
rejoin_test("oracles/sarif: what `--out sarif` writes fits the schema" TIER extended TARGETS rejoin
  STEPS node-modules COMMAND ${here}/oracles/sarif/judge.sh ${rejoin} ${PROJECT_BINARY_DIR}/sarif)

# ---- Real programs and libraries -----------------------------------------------------------------
if(REJOIN_REAL)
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
  rejoin_test("e2e/servers: the checkup passes logkv, and finds two of its bugs" TIER nightly
    TARGETS rejoin PACKAGES ${go} COMMAND python3 -B ${here}/e2e/servers/checkup.py ${rejoin})
  rejoin_test("e2e/servers: correct servers pass the checkup and the seeds after it" TIER nightly
    TARGETS rejoin PACKAGES ${go} nodejs@node COMMAND ${here}/e2e/servers/correct_servers.sh ${rejoin})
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
  rejoin_test("oracles/defects: no defect passes a sample of the files that init writes" TIER nightly
    TARGETS rejoin COMMAND python3 -B ${here}/oracles/defects/run.py ${rejoin} --only ^check_init)
  foreach(reads local forward on-miss quorum)
    rejoin_test("oracles/defects: no defect passes any file, with reads=${reads}" TIER nightly TARGETS rejoin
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
endif()
rejoin_test("e2e/systems: canonical/raft elects and copies, and its known mistakes are found again"
  TIER extended TARGETS rejoin rejoin_libraft PACKAGES libraft-dev pkg-config
  COMMAND ${here}/e2e/systems/libraft.sh ${rejoin})
rejoin_test("e2e/systems: a library in Rust serves transactions" TIER extended TARGETS rejoin
  PACKAGES rustc@rustc COMMAND ${here}/e2e/systems/rust.sh ${rejoin})

# ---- The page ------------------------------------------------------------------------------------
rejoin_test("page: its TypeScript has no type errors" TIER extended STEPS node-modules
  COMMAND ${PROJECT_SOURCE_DIR}/reports/page/test/types.sh)
rejoin_test("page: in a browser, a sample of the reports" TIER extended
  TARGETS rejoin PACKAGES chromium STEPS node-modules
  PROPERTIES COST 300 ENVIRONMENT REJOIN=${rejoin}
  COMMAND ${PROJECT_SOURCE_DIR}/reports/page/test/lane.sh test/run.test.mjs test/real.test.mjs
    test/comparison.test.mjs test/diagram.test.mjs test/history.test.mjs)
rejoin_test("page: in a browser, and all of the playground in Firefox too" TIER nightly
  TARGETS rejoin PACKAGES chromium firefox-esr STEPS playground
  PROPERTIES ENVIRONMENT REJOIN=${rejoin}
  COMMAND env EVERY_BROWSER=1 PAGE_RUNS=300 ${PROJECT_SOURCE_DIR}/reports/page/test/lane.sh)
rejoin_test("page: the reports in Firefox" TIER nightly
  TARGETS rejoin PACKAGES firefox-esr STEPS node-modules
  PROPERTIES ENVIRONMENT REJOIN=${rejoin}
  COMMAND env PAGE_BROWSER=firefox ${PROJECT_SOURCE_DIR}/reports/page/test/lane.sh)

# ---- The sources and the build -------------------------------------------------------------------
rejoin_test("rules/headers: each compiles alone, and all compile together" TIER nightly
  PROPERTIES PROCESSORS 2 COMMAND python3 -B ${here}/rules/headers/alone.py ${CMAKE_CXX_COMPILER}
    "$<TARGET_PROPERTY:rejoin_commands,INCLUDE_DIRECTORIES>")
rejoin_test("rules/headers: a run holds no type that only one kind of system uses" TIER default
  COMMAND python3 -B ${here}/rules/headers/boundary.py)
rejoin_test("rules/headers: documented headers exist, and are installed" TIER default
  COMMAND python3 -B ${here}/rules/headers/paths.py)
set(objects "")
foreach(part IN ITEMS runner search servers)
  string(TOUPPER ${part} name)
  foreach(library IN LISTS REJOIN_${name})
    string(APPEND objects "${part} $<JOIN:$<TARGET_OBJECTS:${library}>,\n${part} >\n")
  endforeach()
endforeach()
file(GENERATE OUTPUT objects.txt CONTENT "${objects}")
set(flavour other)
if("${CMAKE_BUILD_TYPE} ${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}" MATCHES "^Quick GNU 12\\."
    AND REJOIN_REAL AND REJOIN_UNITY AND NOT REJOIN_SANITIZE)
  set(flavour $<IF:$<BOOL:${REJOIN_OPTIMIZE_CORE}>,optimized,plain>)
endif()
rejoin_test("rules/build: each part stays within its budget of compile time" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/rules/build/budget.py ${CMAKE_CURRENT_BINARY_DIR}/objects.txt ${flavour})
rejoin_test("e2e/dev: a smaller program does all that the complete one does, or asks for a part" TIER default
  TARGETS rejoin-runner rejoin-search rejoin COMMAND python3 -B ${here}/e2e/dev/parts_test.py ${PROJECT_BINARY_DIR})
rejoin_test("bench: the benchmarks build and start" TIER extended TARGETS rejoin_bench
  PACKAGES libbenchmark-dev
  COMMAND sh -c [[for b in "$0"/*_bench; do "$b" --benchmark_list_tests || exit; done]]
    ${PROJECT_BINARY_DIR}/bench)
# Each kind, and each size but seeds, which are timed. All combinations take too long under valgrind.
string(JOIN | growth_rows "nodes none page" "partitions raft plain" "partitions rejoin-sync page"
  "keys hinted-handoff plain" "value-size hook-copy page" "clients read-repair plain"
  "operations primary page" "steps versioned-merge plain" "faults (range|rateless-iblt) plain"
  "time merkle page" "outage delta-log plain" "joins digest-list plain")
rejoin_test("bench: costs grow no faster than their stated exponents" TIER nightly
  PACKAGES valgrind time COMMAND ${PROJECT_SOURCE_DIR}/dev bench growth ${growth_rows})
function(lint_test check claim)
  cmake_parse_arguments(PARSE_ARGV 2 its "" "" "PACKAGES;WITH;PROPERTIES")
  rejoin_test("rules/lint: ${check} ${claim}" TIER extended PACKAGES git ${its_PACKAGES}
    PROPERTIES ${its_PROPERTIES} COMMAND python3 -B ${here}/rules/lint/lint.py ${check} ${its_WITH})
endfunction()
lint_test(format "is right in new C++ files" PACKAGES clang-format-16)
set(tidy_packages clang-tidy-22 libbenchmark-dev libraft-dev libvalijson-dev)
lint_test(clang-tidy-changed "finds no mistake in the new C++ files that changed" WITH ${PROJECT_BINARY_DIR}/lint
  PACKAGES ${tidy_packages} PROPERTIES PROCESSORS 2 COST 400)
rejoin_test("rules/lint: clang-tidy finds no mistake in any new C++ file" TIER nightly
  PACKAGES git ${tidy_packages} PROPERTIES PROCESSORS 2
  COMMAND python3 -B ${here}/rules/lint/lint.py clang-tidy ${PROJECT_BINARY_DIR}/lint)
lint_test(ruff "finds no mistake in new Python files" PACKAGES python3-venv)
lint_test(mypy "accepts the types of new Python files" PACKAGES mypy)
lint_test(shellcheck "finds no mistake in new shell scripts" PACKAGES shellcheck)
rejoin_test("rules/lint: bad new files fail, and old files are exempt even when moved" TIER extended
  PACKAGES git clang-format-16 clang-tidy-22 python3-venv mypy shellcheck
  COMMAND python3 -B ${here}/rules/lint/self_test.py)
rejoin_test("support/runner: tiers, selection by name and skips" TIER extended
  COMMAND python3 -B ${here}/support/runner/runner_test.py)
rejoin_test("e2e/dev: it installs only what is missing, and asks a user first" TIER default
  COMMAND python3 -B ${here}/e2e/dev/dev_test.py)
rejoin_test("e2e/dev: the available memory is the least that the machine and its cgroups leave" TIER default
  COMMAND python3 -B ${here}/e2e/dev/memory_test.py)
rejoin_test("rules/manual: links resolve, and the index lists every page" TIER default
  COMMAND python3 -B ${here}/rules/manual/pages.py)
rejoin_test("rules/manual: the site builds, and searches and draws without a network" TIER extended
  PACKAGES chromium python3-pip STEPS node-modules
  COMMAND node ${here}/rules/manual/site.mjs ${PROJECT_BINARY_DIR}/manual-site)
if(REJOIN_REAL)
  rejoin_test("rules/manual: the commands of the guides do what the guides show" TIER extended
    TARGETS rejoin PACKAGES ${go} python3-pytest@pytest
    COMMAND python3 -B ${here}/rules/manual/guides.py ${rejoin})
endif()
rejoin_test("e2e/builds: the default tests pass under ASan and UBSan" TIER nightly
  PACKAGES git python3-psutil procps iproute2 lsof
  PROPERTIES RUN_SERIAL TRUE COMMAND ${here}/e2e/builds/sanitizers.sh)
rejoin_test("e2e/builds: each source file compiles alone" TIER nightly
  PACKAGES clang-16 libbenchmark-dev libvalijson-dev PROPERTIES RUN_SERIAL TRUE
  COMMAND python3 -B ${here}/e2e/builds/sources_alone.py ${PROJECT_BINARY_DIR}/alone)
add_subdirectory(oracles/digests)
add_subdirectory(e2e/init)
add_subdirectory(e2e/install)

# Never built here: clang-tidy takes its flags.
file(GLOB of_wasm CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/sim/play/wasm/*.cpp)
add_library(rejoin_wasm_lint OBJECT EXCLUDE_FROM_ALL ${of_wasm})
target_link_libraries(rejoin_wasm_lint PRIVATE rejoin_flags)
if(REJOIN_FUZZER)
  # The readers of tests/e2e/parsers under libFuzzer: ./dev fuzz-readers.
  add_executable(rejoin_fuzzer e2e/parsers/fuzzer.cpp e2e/parsers/readers.cpp support/seed_schedule.cpp)
  target_link_libraries(rejoin_fuzzer PRIVATE rejoin_flags)
  target_compile_definitions(rejoin_fuzzer PRIVATE REJOIN_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
  target_link_options(rejoin_fuzzer PRIVATE -fsanitize=fuzzer)
  rejoin_link(rejoin_fuzzer ${REJOIN_SYSTEMS})
endif()

rejoin_write_needs()
