# One library a folder. Plugin folders are OBJECT libraries, so that the linker keeps their
# registrations; the others are STATIC.
cmake_minimum_required(VERSION 3.25)
project(rejoin VERSION 0.1.0 LANGUAGES CXX)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()
# Assertions of libraries stay on in release; ours (CHECK_THAT) always are.
set(CMAKE_CXX_FLAGS_RELEASE "-O2")
# The build of ./dev run and ./dev test. -Og compiles as fast as -O0, because it emits fewer functions.
# xxHash 0.8.3 forces inlining that g++ cannot do at -Og.
set(CMAKE_CXX_FLAGS_QUICK "-Og -DXXH_NO_INLINE_HINTS=1")
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  # Faster still without garbage collection below 2 GB, and without tracking where objects die.
  string(APPEND CMAKE_CXX_FLAGS_QUICK
    " --param ggc-min-heapsize=2000000 -fstack-reuse=none -fno-lifetime-dse")
endif()

option(REJOIN_TESTS "Build the tests" OFF)
option(REJOIN_BENCH "Build the benchmarks" OFF)
option(REJOIN_CORE_ONLY "Only the core, which needs no YAML: any compiler, library, machine" OFF)
option(REJOIN_FUZZER "Build rejoin_fuzzer, which takes clang" OFF)
# Most compile time goes into templates that every file instantiates again, so each library is one
# translation unit. The price is that a change to one file recompiles its library.
option(REJOIN_UNITY "Compile the files of a library together" ON)
if(NOT PROJECT_IS_TOP_LEVEL)
  # Of what is here, a project that has this one in it builds what it links.
  set_directory_properties(PROPERTIES EXCLUDE_FROM_ALL ON)
endif()
option(REJOIN_STATIC "Libraries of others are linked in, and rejoin-static runs on any Linux" OFF)
set(REJOIN_SANITIZE "" CACHE STRING "Sanitizers, as -fsanitize takes them")

# Real programs in virtual time are held by what x86-64 has: their registers, calls and clocks.
if(LINUX AND CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64 AND NOT REJOIN_CORE_ONLY)
  set(REJOIN_REAL ON)
endif()

find_program(CCACHE ccache)
if(CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CCACHE})
endif()

# rejoin_find(PACKAGE DEBIAN_PACKAGE [HEADER]): finds a dependency by its CMake files, or by HEADER,
# whose directory becomes the target found::PACKAGE. Missing ones are collected and reported together.
macro(rejoin_find package debian)
  if(${ARGC} EQUAL 2)
    find_package(${package} CONFIG QUIET)
  else()
    find_path(${package}_HEADERS ${ARGV2})
    set(${package}_FOUND ${${package}_HEADERS})
    add_library(found::${package} INTERFACE IMPORTED)
    target_include_directories(found::${package} INTERFACE ${${package}_HEADERS})
  endif()
  if(NOT ${package}_FOUND)
    string(APPEND REJOIN_MISSING "\n  ${package} (Debian: ${debian})")
  endif()
endmacro()

if(NOT CMAKE_CROSSCOMPILING)
  rejoin_find(Boost libboost-dev boost/graph/dijkstra_shortest_paths.hpp)
  rejoin_find(xxHash libxxhash-dev xxhash.h)
  rejoin_find(tl-expected libexpected-dev)
endif()
if(NOT REJOIN_CORE_ONLY)
  rejoin_find(yaml-cpp libyaml-cpp-dev)
  rejoin_find(fmt libfmt-dev)
  rejoin_find(nlohmann_json nlohmann-json3-dev)
  rejoin_find(CLI11 libcli11-dev)
  rejoin_find(Eigen3 libeigen3-dev)
  rejoin_find(range-v3 librange-v3-dev range/v3/version.hpp)
  rejoin_find(sqlite libsqlite3-dev sqlite3.h)
endif()
if(REJOIN_TESTS)
  rejoin_find(doctest doctest-dev)
  rejoin_find(rapidcheck librapidcheck-dev)
endif()
if(REJOIN_BENCH)
  rejoin_find(benchmark libbenchmark-dev)
endif()
if(REJOIN_MISSING)
  message(FATAL_ERROR "rejoin needs these libraries, which were not found:${REJOIN_MISSING}\n"
    "Install them, or name their prefix in CMAKE_PREFIX_PATH.")
endif()

add_library(rejoin_flags INTERFACE)
target_include_directories(rejoin_flags INTERFACE ${PROJECT_SOURCE_DIR})
# -ffp-contract=off: a fused multiply-add would change results between machines.
# -ffile-prefix-map: the binary names no path of the machine that built it.
# -fno-pch-timestamp: two builds that precompile the same headers agree, so that ccache finds both.
target_compile_options(rejoin_flags INTERFACE -Wall -Wextra -Wshadow -Wconversion
  -ffp-contract=off -ffile-prefix-map=${PROJECT_SOURCE_DIR}/=
  "$<$<CXX_COMPILER_ID:Clang>:SHELL:-Xclang -fno-pch-timestamp>"
  # A file that is compiled with its neighbours is included, and may yet keep types to itself.
  $<$<AND:$<BOOL:${REJOIN_UNITY}>,$<CXX_COMPILER_ID:GNU>>:-Wno-subobject-linkage>)
# What the core takes from others is headers alone. For another machine they are linked into a folder
# of their own: /usr/include would bring the C library of this one along.
function(rejoin_borrow_headers)
  file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/headers)
  foreach(header IN LISTS ARGN)
    find_path(folder_of_${header} ${header} PATHS /usr/include NO_DEFAULT_PATH REQUIRED)
    file(CREATE_LINK ${folder_of_${header}}/${header} ${PROJECT_BINARY_DIR}/headers/${header}
      SYMBOLIC)
  endforeach()
endfunction()
if(CMAKE_CROSSCOMPILING)
  rejoin_borrow_headers(tl boost xxhash.h xxh3.h)
  target_include_directories(rejoin_flags SYSTEM INTERFACE ${PROJECT_BINARY_DIR}/headers)
else()
  target_link_libraries(rejoin_flags INTERFACE tl::expected found::Boost found::xxHash)
endif()
# With the default linker, relinking the test programs takes longer than most changes take to compile.
find_program(MOLD mold)
if(MOLD AND CMAKE_BUILD_TYPE STREQUAL Quick)
  include(CheckLinkerFlag)
  check_linker_flag(CXX -fuse-ld=mold REJOIN_USES_MOLD)
  target_link_options(rejoin_flags INTERFACE $<$<BOOL:${REJOIN_USES_MOLD}>:-fuse-ld=mold>)
endif()
if(REJOIN_SANITIZE)
  target_compile_options(rejoin_flags INTERFACE
    -fsanitize=${REJOIN_SANITIZE} -fno-sanitize-recover=all -fno-omit-frame-pointer)
  target_link_options(rejoin_flags INTERFACE -fsanitize=${REJOIN_SANITIZE})
endif()

# rejoin_unity(TARGET): its files are one translation unit, so their file-local names must differ.
function(rejoin_unity target)
  set_target_properties(${target} PROPERTIES UNITY_BUILD ${REJOIN_UNITY} UNITY_BUILD_BATCH_SIZE 0)
endfunction()

# The headers that nearly every file includes are parsed once. Files still include what they use: a
# build with CMAKE_DISABLE_PRECOMPILE_HEADERS=ON fails where they do not.
file(CONFIGURE OUTPUT precompiled.cpp CONTENT "")
add_library(rejoin_precompiled OBJECT ${PROJECT_BINARY_DIR}/precompiled.cpp)
target_link_libraries(rejoin_precompiled PRIVATE rejoin_flags)
# In quotes they are found as any file finds them, by no path of this machine.
target_precompile_headers(rejoin_precompiled PRIVATE <algorithm> <deque> <functional> <memory> <set>
  [["model/check.hpp"]] [["model/env.hpp"]] [["model/facts.hpp"]] [["model/run_record.hpp"]]
  [["model/schedule.hpp"]])

# rejoin_library(NAME STATIC|OBJECT FOLDER LIBRARY...): every .cpp below the folder. LIBRARY... are
# third-party libraries. The project's own are linked by each program (rejoin_link), so that one
# program can take the protocols with their planted bugs and another without.
function(rejoin_library name kind folder)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/${folder}/*.cpp)
  # These belong to other targets.
  list(FILTER sources EXCLUDE REGEX
    "/(model/mutant|app/allocator|app/guard|app/main|app/templates/.*|play/wasm/.*|libraft/libraft|vdso_image)\\.cpp$")
  if(NOT REJOIN_REAL)
    list(FILTER sources EXCLUDE REGEX "/hosting/real/")
  endif()
  add_library(${name} ${kind} ${sources})
  target_link_libraries(${name} PUBLIC rejoin_flags ${ARGN})
  target_precompile_headers(${name} REUSE_FROM rejoin_precompiled)
  rejoin_unity(${name})
endfunction()

# Links libraries of the project, in any order, with the objects of plugin folders whole.
function(rejoin_link program)
  set(static)
  foreach(library IN LISTS ARGN)
    get_target_property(kind ${library} TYPE)
    if(kind STREQUAL STATIC_LIBRARY)
      list(APPEND static ${library})
    else()
      target_link_libraries(${program} PRIVATE ${library})
    endif()
  endforeach()
  list(JOIN static "," group)
  target_link_libraries(${program} PRIVATE "$<LINK_GROUP:RESCAN,${group}>")
endfunction()

# Scenarios travel in the program, but for what failed once, and for those of systems whose code
# lies beside them: the assembler puts them there.
file(GLOB_RECURSE scenarios CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}/scenarios
  ${PROJECT_SOURCE_DIR}/scenarios/*.yaml)
list(FILTER scenarios EXCLUDE REGEX "^(real|regressions|systems)/")
list(TRANSFORM scenarios REPLACE "^.+$" "REJOIN_SCENARIO(\"\\0\")\n" OUTPUT_VARIABLE lines)
string(JOIN "" lines ${lines})
file(CONFIGURE OUTPUT builtin/builtin_files.inc CONTENT "${lines}" @ONLY)
list(TRANSFORM scenarios PREPEND ${PROJECT_SOURCE_DIR}/scenarios/)
set_source_files_properties(sim/scenario/builtin_data.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON
  INCLUDE_DIRECTORIES ${PROJECT_BINARY_DIR}/builtin COMPILE_OPTIONS "-Wa,-I,${PROJECT_SOURCE_DIR}"
  OBJECT_DEPENDS "${scenarios}")

# ---- Files, reports, commands: first, for ninja compiles in this order, and they take longest ----
if(NOT REJOIN_CORE_ONLY)
  find_package(SQLite3 REQUIRED)
  set(sqlite SQLite::SQLite3)
  if(TARGET SQLite3::SQLite3)  # newer versions of CMake deprecate the other name
    set(sqlite SQLite3::SQLite3)
  endif()
  set(yaml yaml-cpp)
  if(TARGET yaml-cpp::yaml-cpp)  # since 0.8
    set(yaml yaml-cpp::yaml-cpp)
  endif()
  set(fmt fmt::fmt)
  if(REJOIN_STATIC)
    find_library(YAML_ARCHIVE libyaml-cpp.a REQUIRED)
    set(yaml ${YAML_ARCHIVE})
    find_library(SQLITE_ARCHIVE libsqlite3.a REQUIRED)
    set(sqlite ${SQLITE_ARCHIVE})
    set(fmt fmt::fmt-header-only)  # Debian has no archive of it
  endif()
  set(json nlohmann_json::nlohmann_json)
  rejoin_library(rejoin_app OBJECT sim/app CLI11::CLI11 ${fmt} ${json} found::range-v3)
  rejoin_library(rejoin_explore STATIC sim/explore ${fmt} ${sqlite} ${json} found::range-v3)
  rejoin_library(rejoin_scenario STATIC sim/scenario ${yaml} ${fmt} ${json})
  rejoin_library(rejoin_reports STATIC reports ${fmt} ${json} Eigen3::Eigen found::range-v3)
  rejoin_library(rejoin_play STATIC sim/play ${fmt} ${json})  # for tests: programs have it as WebAssembly
  set_target_properties(rejoin_play PROPERTIES EXCLUDE_FROM_ALL ON)
  # The playground takes another compiler: programs have it once `./dev playground` has made it.
  file(GLOB playground CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/build/wasm32/playground.html)
  if(NOT playground)
    set(playground ${PROJECT_BINARY_DIR}/builtin/playground.html)
    file(CONFIGURE OUTPUT ${playground} CONTENT "")
  endif()
  cmake_path(GET playground PARENT_PATH playground_folder)
  # The assembler puts the page into the program; the path is relative, so that none is left in it.
  set_source_files_properties(reports/html_parts.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON
    COMPILE_OPTIONS "-Wa,-I,${playground_folder};-Wa,-I,${PROJECT_SOURCE_DIR}"
    OBJECT_DEPENDS "${playground};${PROJECT_SOURCE_DIR}/reports/page/shell.html;${PROJECT_SOURCE_DIR}/reports/page/dist/page.css;${PROJECT_SOURCE_DIR}/reports/page/dist/page.js")
  # What `rejoin init` writes travels in the program, too, with the header that it includes.
  file(GLOB_RECURSE templates CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}/sim/app/templates
    ${PROJECT_SOURCE_DIR}/sim/app/templates/*)
  list(FILTER templates EXCLUDE REGEX "/(target|node_modules|__pycache__|results)/")  # of a trial
  list(TRANSFORM templates REPLACE "^.+$" "REJOIN_TEMPLATE(\"\\0\", \"sim/app/templates/\\0\")\n"
    OUTPUT_VARIABLE lines)
  # The example clusters, without what their install commands put beside them.
  foreach(system IN ITEMS kafka mongodb patroni raft-store redis-cluster)
    file(GLOB files CONFIGURE_DEPENDS LIST_DIRECTORIES false RELATIVE ${PROJECT_SOURCE_DIR}/scenarios
      ${PROJECT_SOURCE_DIR}/scenarios/real/${system}/*.*)
    list(APPEND examples ${files})
  endforeach()
  list(TRANSFORM examples REPLACE "^.+$" "REJOIN_TEMPLATE(\"\\0\", \"scenarios/\\0\")\n"
    OUTPUT_VARIABLE example_lines)
  list(TRANSFORM examples PREPEND ${PROJECT_SOURCE_DIR}/scenarios/)
  string(JOIN "" lines ${lines} ${example_lines}
    "REJOIN_TEMPLATE(\"c/rejoin_system.h\", \"sim/hosting/rejoin_system.h\")\n")
  file(CONFIGURE OUTPUT builtin/init_files.inc CONTENT "${lines}" @ONLY)
  list(TRANSFORM templates PREPEND ${PROJECT_SOURCE_DIR}/sim/app/templates/)
  set_source_files_properties(sim/app/scaffold/init_data.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON
    INCLUDE_DIRECTORIES ${PROJECT_BINARY_DIR}/builtin COMPILE_OPTIONS "-Wa,-I,${PROJECT_SOURCE_DIR}"
    OBJECT_DEPENDS "${templates};${examples};${PROJECT_SOURCE_DIR}/sim/hosting/rejoin_system.h")
  # The functions of libc that the guard replaces are its own in every program, called or not.
  add_library(rejoin_guard OBJECT sim/app/guard.cpp)
  target_link_libraries(rejoin_guard PUBLIC rejoin_flags ${fmt})
  target_precompile_headers(rejoin_guard REUSE_FROM rejoin_precompiled)
  # Saved failures say which commit showed them; outside a repository there is none.
  execute_process(COMMAND git -C ${PROJECT_SOURCE_DIR} rev-parse --short=12 HEAD
    OUTPUT_VARIABLE commit OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
  if(EXISTS ${PROJECT_SOURCE_DIR}/.git/logs/HEAD)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/.git/logs/HEAD)
  endif()
  set_source_files_properties(sim/app/commit.cpp PROPERTIES
    COMPILE_DEFINITIONS REJOIN_COMMIT="${commit}" SKIP_PRECOMPILE_HEADERS ON)
  # What real programs read the time with.
  if(REJOIN_REAL)
    set(vdso ${PROJECT_BINARY_DIR}/hosting/rejoin_vdso.so)
    add_custom_command(OUTPUT ${vdso}
      COMMAND ${CMAKE_CXX_COMPILER} -x c -O2 -fPIC -ffreestanding -fno-stack-protector
        -fno-asynchronous-unwind-tables -nostdlib -shared -Wl,-T,${PROJECT_SOURCE_DIR}/sim/hosting/real/tracer/vdso.lds
        -Wl,-soname,linux-vdso.so.1 -Wl,--hash-style=both -Wl,-Bsymbolic -Wl,--no-undefined
        -Wl,--build-id=none -o ${vdso} ${PROJECT_SOURCE_DIR}/sim/hosting/real/tracer/vdso.c
      DEPENDS sim/hosting/real/tracer/vdso.c sim/hosting/real/tracer/vdso.lds VERBATIM)
    file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/hosting)
    set_source_files_properties(sim/hosting/real/tracer/vdso_image.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON
      COMPILE_OPTIONS "-Wa,-I,${PROJECT_BINARY_DIR}/hosting" OBJECT_DEPENDS ${vdso})
    # A target of its own: ninja runs custom commands last, and all of rejoin_hosting would wait.
    add_library(rejoin_vdso OBJECT sim/hosting/real/tracer/vdso_image.cpp)
    target_link_libraries(rejoin_vdso PUBLIC rejoin_flags)
  endif()
  # Programs and libraries of others, beside the core: it takes processes and JSON.
  rejoin_library(rejoin_hosting OBJECT sim/hosting ${fmt} ${json} ${CMAKE_DL_LIBS})
  rejoin_library(rejoin_os STATIC sim/os)
  set(REJOIN_HOSTING rejoin_hosting rejoin_os)
  if(REJOIN_REAL)
    list(APPEND REJOIN_HOSTING rejoin_vdso)
  endif()
  set(REJOIN_COMMANDS rejoin_guard rejoin_app rejoin_explore rejoin_scenario rejoin_reports
    ${REJOIN_HOSTING})
endif()

# ---- The core: no YAML, no terminal, no threads --------------------------------------------
rejoin_library(rejoin_protocols OBJECT protocols)
target_sources(rejoin_protocols PRIVATE model/mutant.cpp)
rejoin_library(rejoin_run STATIC sim/run)
rejoin_library(rejoin_invariants OBJECT sim/invariants)
rejoin_library(rejoin_history OBJECT sim/history)
rejoin_library(rejoin_kernel STATIC sim/kernel)
rejoin_library(rejoin_model STATIC model)
rejoin_library(rejoin_faults OBJECT sim/faults)
rejoin_library(rejoin_systems OBJECT scenarios/systems)
rejoin_library(rejoin_distributions OBJECT sim/distributions)
set(REJOIN_SIMULATOR rejoin_systems rejoin_run rejoin_faults rejoin_invariants rejoin_history
  rejoin_kernel rejoin_distributions rejoin_model)
set(REJOIN_CORE ${REJOIN_SIMULATOR} rejoin_protocols)

# For our own programs alone: others that link the simulator keep their allocator.
if(REJOIN_SANITIZE)
  add_library(rejoin_allocator INTERFACE)
else()
  add_library(rejoin_allocator OBJECT EXCLUDE_FROM_ALL sim/app/allocator.cpp)
  target_link_libraries(rejoin_allocator PUBLIC rejoin_flags)
endif()

# Runs canonical schedules; built by every compiler to show that they agree.
add_executable(rejoin_digests EXCLUDE_FROM_ALL tests/digest/digests.cpp
  tests/support/seed_schedule.cpp)
target_precompile_headers(rejoin_digests REUSE_FROM rejoin_precompiled)
rejoin_link(rejoin_digests ${REJOIN_CORE})

# ---- Programs ------------------------------------------------------------------------------
if(NOT REJOIN_CORE_ONLY)
  # The same protocols with every planted bug compiled in.
  rejoin_library(rejoin_protocols_hunt OBJECT protocols)
  target_sources(rejoin_protocols_hunt PRIVATE model/mutant.cpp)
  target_compile_definitions(rejoin_protocols_hunt PUBLIC REJOIN_HUNT)
  # rejoin_program(NAME PROTOCOL_LIBRARY)
  function(rejoin_program name protocols)
    add_executable(${name} sim/app/main.cpp)
    target_precompile_headers(${name} REUSE_FROM rejoin_precompiled)
    rejoin_link(${name} rejoin_allocator ${REJOIN_COMMANDS} ${REJOIN_SIMULATOR} ${protocols})
    set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
  endfunction()
  rejoin_program(rejoin rejoin_protocols)
  rejoin_program(rejoin-hunt rejoin_protocols_hunt)
  set_target_properties(rejoin-hunt rejoin_protocols_hunt PROPERTIES EXCLUDE_FROM_ALL ON)
  include(sim/install/install.cmake)
elseif(CMAKE_SYSTEM_PROCESSOR STREQUAL wasm32)
  include(sim/play/wasm/playground.cmake)
endif()

# ---- A Raft library of others as a system, where it is installed (Debian: libraft-dev) -------------
find_path(RAFT_HEADERS raft/fixture.h)
find_library(RAFT_LIBRARY raft)
if(RAFT_HEADERS AND RAFT_LIBRARY AND NOT REJOIN_CORE_ONLY)
  add_library(rejoin_libraft MODULE EXCLUDE_FROM_ALL scenarios/systems/libraft/libraft.cpp)
  target_include_directories(rejoin_libraft PRIVATE ${PROJECT_SOURCE_DIR} ${RAFT_HEADERS})
  target_compile_options(rejoin_libraft PRIVATE -Wall -Wextra -Wshadow -Wconversion)
  target_link_libraries(rejoin_libraft PRIVATE ${RAFT_LIBRARY})
  # Its scenarios look for it in build/quick/systems.
  set_target_properties(rejoin_libraft PROPERTIES PREFIX "" OUTPUT_NAME libraft
    LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/systems)
endif()

# One test checks that the benchmarks build, if their library is there.
if(REJOIN_TESTS)
  find_package(benchmark CONFIG QUIET)
endif()
if((REJOIN_BENCH OR REJOIN_TESTS) AND benchmark_FOUND AND NOT REJOIN_CORE_ONLY)
  add_subdirectory(bench)
endif()
if(REJOIN_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()
