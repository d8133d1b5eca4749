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
rejoin_suite(invariants FOLDERS sim/history sim/history/convergence sim/history/workloads
    sim/invariants sim/invariants/checkers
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

# ---- Through the program -------------------------------------------------------------------------
include(e2e/cluster/tests.cmake)
include(e2e/cli/tests.cmake)
if(REJOIN_REAL)
  include(e2e/servers/tests.cmake)
endif()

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

# ---- Libraries -----------------------------------------------------------------------------------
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
rejoin_test("rules/headers: a sample compiles alone, and all compile together" TIER nightly
  PROPERTIES PROCESSORS 2 COMMAND python3 -B ${here}/rules/headers/alone.py ${CMAKE_CXX_COMPILER}
    "$<TARGET_PROPERTY:rejoin_commands,INCLUDE_DIRECTORIES>" --sample)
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
rejoin_test("rules/compile_time: each part stays within its budget of compile time" TIER default TARGETS rejoin
  COMMAND python3 -B ${here}/rules/compile_time/budget.py ${CMAKE_CURRENT_BINARY_DIR}/objects.txt ${flavour})
rejoin_test("e2e/dev: a smaller program does all that the complete one does, or asks for a part" TIER default
  TARGETS rejoin-runner rejoin-search rejoin COMMAND python3 -B ${here}/e2e/dev/parts_test.py ${PROJECT_BINARY_DIR} Parts)
rejoin_test("e2e/dev: the runner reports each shipped scenario as the complete program does" TIER campaign
  TARGETS rejoin-runner rejoin-search rejoin COMMAND python3 -B ${here}/e2e/dev/parts_test.py ${PROJECT_BINARY_DIR} Shipped)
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
rejoin_test("e2e/builds: a sample of the default tests passes under ASan and UBSan" TIER nightly
  PACKAGES git python3-psutil procps iproute2 lsof
  PROPERTIES RUN_SERIAL TRUE COMMAND ${here}/e2e/builds/sanitizers.sh --sample)
rejoin_test("e2e/builds: a sample of the source files compiles alone" TIER nightly
  PACKAGES clang-16 libbenchmark-dev libvalijson-dev PROPERTIES RUN_SERIAL TRUE
  COMMAND python3 -B ${here}/e2e/builds/sources_alone.py ${PROJECT_BINARY_DIR}/alone --sample)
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
