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
set(REJOIN_SANITIZE "" CACHE STRING "Sanitizers, as -fsanitize takes them")

if(NOT PROJECT_IS_TOP_LEVEL)
  set_directory_properties(PROPERTIES EXCLUDE_FROM_ALL ON)  # another project builds only what it links
endif()
# Running unmodified programs depends on the registers and system calls of Linux on x86-64.
if(LINUX AND CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64 AND NOT REJOIN_CORE_ONLY)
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
if(NOT REJOIN_CORE_ONLY)
  rejoin_find(yaml-cpp libyaml-cpp-dev)
  rejoin_find(fmt libfmt-dev)
  rejoin_find(CLI11 libcli11-dev)
  rejoin_find(Eigen3 libeigen3-dev)
  rejoin_find(range-v3 librange-v3-dev range/v3/version.hpp)
  rejoin_find(sqlite libsqlite3-dev sqlite3.h)
  rejoin_find(re2 libre2-dev re2/re2.h)
  rejoin_find(utf8proc libutf8proc-dev utf8proc.h)
  rejoin_find(cmark-gfm libcmark-gfm-dev cmark-gfm.h)
  rejoin_find(cmark-gfm-extensions libcmark-gfm-extensions-dev cmark-gfm-core-extensions.h)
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
if(NOT REJOIN_CORE_ONLY)
  rejoin_name_libraries()
endif()

# ---- Libraries -----------------------------------------------------------------------------------
# Each directory is one library. Those with plugins are OBJECT libraries, so that the linker keeps
# their registrations. Ninja compiles in this order, so the slowest come first.
include(sim/cmake/targets.cmake)
include(sim/cmake/merge.cmake)
include(sim/cmake/embed.cmake)
if(NOT REJOIN_CORE_ONLY)
  rejoin_library(rejoin_app OBJECT sim/app CLI11::CLI11 ${fmt} ${json} found::range-v3 ${cmark}
    found::cmark-gfm found::cmark-gfm-extensions ${crypto} found::libcrypto)
  rejoin_library(rejoin_explore STATIC sim/explore ${fmt} ${sqlite} ${json} found::range-v3)
  rejoin_library(rejoin_scenario STATIC sim/scenario ${yaml} ${fmt} ${json})
  rejoin_library(rejoin_reports STATIC reports ${fmt} ${json} Eigen3::Eigen found::range-v3 ${utf8proc}
    found::utf8proc)
  rejoin_library(rejoin_play STATIC sim/play ${fmt} ${json})  # for tests: programs have it as WebAssembly
  set_target_properties(rejoin_play PROPERTIES EXCLUDE_FROM_ALL ON)
  # These two share a library, so that the headers of the simulated Linux are compiled once.
  rejoin_library(rejoin_hosting OBJECT "sim/hosting;sim/linux" ${fmt} ${re2} ${json} ${CMAKE_DL_LIBS})
  rejoin_library(rejoin_os STATIC sim/os rejoin::images found::libarchive found::libcrypto)
  foreach(library IN ITEMS app scenario reports hosting)
    target_link_libraries(rejoin_${library} INTERFACE rejoin_embedded)
  endforeach()
  rejoin_describe_build(sim/app/commit.cpp)
  # The guard replaces functions of libc in every program that links it.
  add_library(rejoin_guard OBJECT sim/app/guard.cpp)
  target_link_libraries(rejoin_guard PUBLIC rejoin_flags ${fmt})
  target_precompile_headers(rejoin_guard REUSE_FROM rejoin_precompiled)
  set(REJOIN_HOSTING rejoin_hosting rejoin_os rejoin_wire)
  set(REJOIN_COMMANDS rejoin_guard rejoin_app rejoin_explore rejoin_scenario rejoin_reports
    rejoin_serve ${REJOIN_HOSTING})
endif()

# The core uses no YAML, terminal or threads.
rejoin_library(rejoin_protocols OBJECT protocols)
target_sources(rejoin_protocols PRIVATE model/mutant.cpp)
# The kinds of system register themselves. Of sim/hosting, the core has what needs no other process.
rejoin_library(rejoin_run OBJECT "sim/system;sim/builtin;sim/hosting/attach;sim/hosting/inspect;sim/run")
rejoin_library(rejoin_invariants OBJECT sim/invariants)
rejoin_library(rejoin_history OBJECT sim/history ${json})
rejoin_library(rejoin_kernel STATIC sim/kernel)
rejoin_library(rejoin_faults OBJECT sim/faults)
rejoin_library(rejoin_systems OBJECT scenarios/systems)
rejoin_library(rejoin_distributions OBJECT sim/distributions)
set(REJOIN_SIMULATOR rejoin_systems rejoin_run rejoin_faults rejoin_invariants rejoin_history
  rejoin_kernel rejoin_distributions rejoin_model)
set(REJOIN_CORE ${REJOIN_SIMULATOR} rejoin_protocols)

rejoin_merge(rejoin_simulator rejoin_history rejoin_kernel rejoin_distributions rejoin_faults
  rejoin_invariants rejoin_systems rejoin_run NEEDS rejoin_protocols)
if(NOT REJOIN_CORE_ONLY)
  # Ninja starts these in order. If the commands came last, the other core would idle meanwhile.
  set(inputs rejoin_os rejoin_hosting rejoin_scenario)
  if(REJOIN_MERGE AND NOT CMAKE_BUILD_TYPE STREQUAL Release)  # which optimizes only some of these
    set(merged_inputs ${inputs})
    set(inputs rejoin_inputs)
  endif()
  rejoin_merge(rejoin_commands rejoin_explore rejoin_reports rejoin_app NEEDS rejoin_guard ${inputs}
    rejoin_serve rejoin_wire)
  if(merged_inputs)
    rejoin_merge(rejoin_inputs ${merged_inputs} NEEDS rejoin_wire)
  endif()
  # It is never merged, so that the macros of its libraries reach no other code.
  rejoin_library(rejoin_wire STATIC sim/wire ${fmt} rejoin::wire found::libcrypto found::nghttp2
    found::zlib found::protobuf found::protobuf-parser found::kms_message)
  rejoin_library(rejoin_serve STATIC sim/serve ${fmt})
endif()
rejoin_library(rejoin_model STATIC model)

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

if(NOT REJOIN_CORE_ONLY)
  # The same protocols with every planted bug compiled in.
  rejoin_library(rejoin_protocols_hunt OBJECT protocols)
  target_sources(rejoin_protocols_hunt PRIVATE model/mutant.cpp)
  target_compile_definitions(rejoin_protocols_hunt PUBLIC REJOIN_HUNT)
  rejoin_program(rejoin rejoin_protocols)
  rejoin_program(rejoin-hunt rejoin_protocols_hunt)
  set_target_properties(rejoin-hunt rejoin_protocols_hunt PROPERTIES EXCLUDE_FROM_ALL ON)
  if(REJOIN_OPTIMIZE_CORE AND CMAKE_BUILD_TYPE STREQUAL Quick AND NOT REJOIN_SANITIZE)
    rejoin_optimize(${REJOIN_CORE} rejoin_allocator)
    rejoin_optimize(rejoin_protocols_hunt)
    # Its tests are too short to pay for the time that -O2 takes to compile.
    target_compile_options(rejoin_protocols_hunt PRIVATE -O1)
  elseif(CMAKE_BUILD_TYPE STREQUAL Release)
    # A search spends only a few percent of its instructions in these.
    rejoin_compile_quickly(rejoin_app rejoin_explore rejoin_reports rejoin_scenario rejoin_wire)
  endif()
  include(scenarios/systems/libraft/libraft.cmake)
  include(sim/install/install.cmake)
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
