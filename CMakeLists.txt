# The dependencies and targets of rejoin. The functions and compiler options are in sim/cmake.
cmake_minimum_required(VERSION 3.25)
project(rejoin VERSION 0.1.0 LANGUAGES CXX)

option(REJOIN_TESTS "Build the tests" OFF)
option(REJOIN_BENCH "Build the benchmarks" OFF)
option(REJOIN_CORE_ONLY "Build only the core, which needs nothing but header-only libraries" OFF)
option(REJOIN_FUZZER "Build rejoin_fuzzer, which needs clang" OFF)
option(REJOIN_UNITY "Compile the files of a library together" ON)
option(REJOIN_STATIC "Link third-party libraries statically, and build rejoin-static" OFF)
option(REJOIN_WERROR "Treat warnings as errors" $ENV{REJOIN_WERROR})
option(REJOIN_OPTIMIZE_CORE "In a quick build, optimize the simulator and the protocols" OFF)
set(REJOIN_LAST_PART servers CACHE STRING "Configure the parts up to this one: runner, search or servers")
set(REJOIN_SANITIZE "" CACHE STRING "Sanitizers, as -fsanitize takes them")

if(NOT PROJECT_IS_TOP_LEVEL)
  set_directory_properties(PROPERTIES EXCLUDE_FROM_ALL ON)  # another project builds only what it links
endif()
if(NOT REJOIN_LAST_PART MATCHES "^(runner|search|servers)$")
  message(FATAL_ERROR "REJOIN_LAST_PART must be runner, search or servers.")
elseif((REJOIN_TESTS OR REJOIN_BENCH OR REJOIN_STATIC) AND NOT REJOIN_LAST_PART STREQUAL servers)
  message(FATAL_ERROR "Tests, benchmarks and the static program need REJOIN_LAST_PART=servers.")
elseif(NOT REJOIN_CORE_ONLY)
  set(REJOIN_WITH_RUNNER ON)
  string(COMPARE NOTEQUAL ${REJOIN_LAST_PART} runner REJOIN_WITH_SEARCH)
  string(COMPARE EQUAL ${REJOIN_LAST_PART} servers REJOIN_WITH_SERVERS)
endif()
# Running unmodified programs depends on the registers and system calls of Linux on x86-64.
if(LINUX AND CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64 AND REJOIN_WITH_SERVERS)
  set(REJOIN_REAL ON)
endif()
include(sim/cmake/flags.cmake)

# ---- Dependencies --------------------------------------------------------------------------------
include(sim/cmake/find.cmake)
if(CMAKE_CROSSCOMPILING)
  rejoin_borrow_headers(tl boost nlohmann xxhash.h xxh3.h)
  target_include_directories(rejoin_flags SYSTEM INTERFACE ${PROJECT_BINARY_DIR}/headers)
else()
  rejoin_find(Boost libboost-dev boost/graph/dijkstra_shortest_paths.hpp)
  rejoin_find(xxHash libxxhash-dev xxhash.h)
  rejoin_find(tl-expected libexpected-dev)
  rejoin_find(nlohmann_json nlohmann-json3-dev)
  set(json nlohmann_json::nlohmann_json)
  target_link_libraries(rejoin_flags INTERFACE tl::expected found::Boost found::xxHash)
endif()
if(REJOIN_WITH_RUNNER)
  rejoin_find(yaml-cpp libyaml-cpp-dev)
  rejoin_find(fmt libfmt-dev)
  rejoin_find(CLI11 libcli11-dev)
  rejoin_find(utf8proc libutf8proc-dev utf8proc.h)
endif()
if(REJOIN_WITH_SEARCH)
  rejoin_find(Eigen3 libeigen3-dev)
  rejoin_find(range-v3 librange-v3-dev range/v3/version.hpp)
  rejoin_find(sqlite libsqlite3-dev sqlite3.h)
  rejoin_find(re2 libre2-dev re2/re2.h)
  rejoin_find(cmark-gfm libcmark-gfm-dev cmark-gfm.h)
  rejoin_find(cmark-gfm-extensions libcmark-gfm-extensions-dev cmark-gfm-core-extensions.h)
endif()
if(REJOIN_WITH_SERVERS)
  rejoin_find(libarchive libarchive-dev archive.h)
  rejoin_find(libcrypto libssl-dev openssl/evp.h)
  rejoin_find(nghttp2 libnghttp2-dev nghttp2/nghttp2.h)
  rejoin_find(zlib zlib1g-dev zlib.h)
  rejoin_find(protobuf libprotobuf-dev google/protobuf/descriptor.h)
  rejoin_find(protobuf-parser libprotoc-dev google/protobuf/compiler/parser.h)  # only the header
  rejoin_find(kms_message libmongocrypt-dev kms_message/kms_message.h)
endif()
if(REJOIN_TESTS)
  rejoin_find(doctest doctest-dev)
  rejoin_find(rapidcheck librapidcheck-dev)
  find_package(benchmark CONFIG QUIET)  # for the test that the benchmarks build
endif()
if(REJOIN_BENCH)
  rejoin_find(benchmark libbenchmark-dev)
endif()
rejoin_report_missing()
if(REJOIN_WITH_RUNNER)
  rejoin_name_libraries()
endif()

# ---- Libraries -----------------------------------------------------------------------------------
# Each library is one translation unit, of about the same size. A source belongs to the library that
# names its innermost directory. Ninja compiles in this order, so the slowest of a part come first.
include(sim/cmake/targets.cmake)
include(sim/cmake/embed.cmake)

# The runner runs a scenario on the built-in store, and reports it.
rejoin_library(runner PART runner
  FOLDERS sim/app sim/rerun reports
  LINK CLI11::CLI11 ${fmt} ${utf8proc} found::utf8proc)
rejoin_library(scenario PART runner FOLDERS sim/scenario sim/os LINK ${yaml} ${fmt})
rejoin_library(protocols PART runner CORE FOLDERS protocols)
rejoin_library(invariants PART runner CORE FOLDERS sim/invariants sim/history LINK ${json})
rejoin_library(run PART runner CORE FOLDERS sim/run)
rejoin_library(causes PART runner CORE FOLDERS sim/run/causes)
rejoin_library(system PART runner CORE FOLDERS sim/system sim/builtin)
rejoin_library(kernel PART runner CORE FOLDERS sim/kernel sim/distributions sim/faults)
rejoin_library(model PART runner CORE FOLDERS model)

# The search has the commands that make many runs, the offline checkers, the reports that are
# written to files, and the external systems that need no simulated Linux.
rejoin_library(explore PART search FOLDERS sim/explore LINK ${fmt} ${sqlite} found::range-v3)
rejoin_library(commands PART search
  FOLDERS sim/app/check sim/app/commands sim/app/compare sim/app/help sim/app/inputs sim/app/outputs
    sim/app/search sim/app/verify sim/scenario/schema
  LINK ${fmt} ${cmark} found::range-v3 found::cmark-gfm found::cmark-gfm-extensions)
rejoin_library(reports PART search
  FOLDERS reports/campaign reports/comparison reports/explanation reports/export reports/html
    reports/measured
  LINK ${fmt} Eigen3::Eigen found::range-v3)
rejoin_library(checkers PART search CORE
  FOLDERS sim/history/formats sim/history/kafka sim/history/locks sim/history/transactions
    sim/history/workloads)
rejoin_library(attach PART search CORE
  FOLDERS sim/hosting/attach sim/hosting/inspect sim/run/verify scenarios/systems)
rejoin_library(hosting PART search FOLDERS sim/hosting LINK ${fmt} ${re2} ${CMAKE_DL_LIBS})
rejoin_library(serve PART search FOLDERS sim/serve LINK ${fmt})

# The servers are unmodified programs, and `init`.
rejoin_library(host PART servers FOLDERS sim/servers
  LINK ${fmt} ${re2} rejoin::images found::libarchive found::libcrypto)
rejoin_library(init PART servers FOLDERS sim/init LINK ${fmt} ${crypto} found::libcrypto found::range-v3)
# It stands alone, so that the macros of its libraries reach no other code.
rejoin_library(wire PART servers FOLDERS sim/servers/clients/wire
  LINK ${fmt} rejoin::wire found::libcrypto found::nghttp2 found::zlib found::protobuf
    found::protobuf-parser found::kms_message)
rejoin_add_libraries()
rejoin_split(rejoin_protocols "/(client|coordinator|reconcile|replication|store|sync|versions)/")

if(REJOIN_WITH_RUNNER)
  rejoin_describe_build(sim/app/commit.cpp)
  # The guard replaces functions of libc in every program that links it.
  add_library(rejoin_guard OBJECT sim/app/guard.cpp)
  target_link_libraries(rejoin_guard PUBLIC rejoin_flags ${fmt})
  target_precompile_headers(rejoin_guard REUSE_FROM rejoin_precompiled)
  list(APPEND REJOIN_RUNNER rejoin_guard)
  add_library(rejoin_entry OBJECT sim/app/main.cpp)
  target_link_libraries(rejoin_entry PUBLIC rejoin_flags)
  target_precompile_headers(rejoin_entry REUSE_FROM rejoin_precompiled)
endif()
set(REJOIN_ALL ${REJOIN_RUNNER} ${REJOIN_SEARCH} ${REJOIN_SERVERS})
# Enough to load and run a scenario of any kind of system.
set(REJOIN_SYSTEMS ${REJOIN_CORE} rejoin_scenario rejoin_hosting rejoin_host rejoin_wire)

# For our own programs alone: others that link the simulator keep their allocator.
if(REJOIN_SANITIZE)
  add_library(rejoin_allocator INTERFACE)
else()
  add_library(rejoin_allocator OBJECT EXCLUDE_FROM_ALL sim/app/allocator.cpp)
  target_link_libraries(rejoin_allocator PUBLIC rejoin_flags)
endif()

# ---- Programs ------------------------------------------------------------------------------------
# Runs canonical schedules; built by every compiler to show that they agree.
add_executable(rejoin_digests EXCLUDE_FROM_ALL tests/oracles/digests/programs/digests.cpp
  tests/support/seed_schedule.cpp)
target_precompile_headers(rejoin_digests REUSE_FROM rejoin_precompiled)
rejoin_link(rejoin_digests ${REJOIN_CORE})

# ./dev starts the smallest of these, which asks for a larger one if necessary (sim/app/parts.hpp).
if(REJOIN_WITH_RUNNER)
  rejoin_program(rejoin-runner rejoin_entry ${REJOIN_RUNNER})
endif()
if(REJOIN_WITH_SEARCH)
  rejoin_program(rejoin-search rejoin_entry ${REJOIN_RUNNER} ${REJOIN_SEARCH})
endif()
if(REJOIN_WITH_SERVERS)
  rejoin_program(rejoin rejoin_entry ${REJOIN_ALL})
  if(PROJECT_IS_TOP_LEVEL)
    set_target_properties(rejoin PROPERTIES EXCLUDE_FROM_ALL OFF)
  endif()

  # The same protocols with every planted bug compiled in.
  get_target_property(sources rejoin_protocols SOURCES)
  rejoin_unit(rejoin_protocols_hunt ${sources})
  set_target_properties(rejoin_protocols_hunt PROPERTIES UNITY_BUILD_MODE GROUP)
  target_compile_definitions(rejoin_protocols_hunt PUBLIC REJOIN_HUNT)
  rejoin_program(rejoin-hunt rejoin_protocols_hunt ${REJOIN_ALL})
  target_sources(rejoin-hunt PRIVATE sim/app/main.cpp)

  # For tests: programs have it as WebAssembly.
  file(GLOB sources CONFIGURE_DEPENDS sim/play/*.cpp)
  rejoin_unit(rejoin_play ${sources})
  target_link_libraries(rejoin_play PUBLIC ${fmt})

  include(scenarios/systems/libraft/libraft.cmake)
  include(sim/install/install.cmake)
endif()

if(REJOIN_OPTIMIZE_CORE AND CMAKE_BUILD_TYPE STREQUAL Quick AND NOT REJOIN_SANITIZE)
  rejoin_optimize(${REJOIN_CORE} rejoin_protocols_hunt rejoin_allocator)
  if(TARGET rejoin_protocols_hunt)
    # Its tests are too short to pay for the time that -O2 takes to compile.
    target_compile_options(rejoin_protocols_hunt PRIVATE -O1)
  endif()
elseif(CMAKE_BUILD_TYPE STREQUAL Release AND REJOIN_WITH_RUNNER)
  # A search spends only a few percent of its instructions in these.
  rejoin_compile_quickly(rejoin_runner rejoin_scenario rejoin_explore rejoin_commands rejoin_reports
    rejoin_init rejoin_wire)
elseif(CMAKE_SYSTEM_PROCESSOR STREQUAL wasm32)
  include(sim/play/wasm/playground.cmake)
endif()

if((REJOIN_BENCH OR REJOIN_TESTS) AND benchmark_FOUND AND NOT REJOIN_CORE_ONLY)
  add_subdirectory(bench)
endif()
if(REJOIN_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()
