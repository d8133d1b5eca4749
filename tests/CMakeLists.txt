# One executable a folder of tests; each of its test cases is a ctest test of its own.
find_package(doctest REQUIRED)
find_package(rapidcheck REQUIRED)
include(doctest)

# What tests share, and the headers that most of them include.
file(GLOB support CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/support/*.cpp)
add_library(rejoin_test_support STATIC ${support})
target_link_libraries(rejoin_test_support PUBLIC rejoin_flags rapidcheck doctest::doctest)
target_compile_definitions(rejoin_test_support PUBLIC
  REJOIN_SOURCE_DIR="${PROJECT_SOURCE_DIR}" REJOIN_BINARY_DIR="${PROJECT_BINARY_DIR}")
rejoin_precompile(rejoin_test_support <doctest/doctest.h> <rapidcheck.h> <algorithm> <set>
  tests/support/fake_env.hpp)
# doctest's own code comes with its first #include, if at all.
set_source_files_properties(support/test_main.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON)

# rejoin_test(FOLDER LIBRARY... [SOURCES FOLDER] [PRECOMPILE HEADER...]): tests/FOLDER/*.cpp as
# `FOLDER_test`; with SOURCES those of another folder, against other libraries.
function(rejoin_test name)
  cmake_parse_arguments(PARSE_ARGV 1 its "" "SOURCES" "PRECOMPILE")
  set(folder ${name})
  if(its_SOURCES)
    set(folder ${its_SOURCES})
  endif()
  file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/*.cpp)
  if(NOT sources)
    return()
  endif()
  add_executable(${name}_test ${sources})
  set(own ${its_UNPARSED_ARGUMENTS})
  list(FILTER own INCLUDE REGEX "^rejoin_")
  set(others ${its_UNPARSED_ARGUMENTS})
  list(FILTER others EXCLUDE REGEX "^rejoin_")
  target_link_libraries(${name}_test PRIVATE rejoin_flags ${others})
  rejoin_link(${name}_test rejoin_test_support ${own})
  if(its_PRECOMPILE)
    rejoin_precompile(${name}_test <doctest/doctest.h> ${its_PRECOMPILE})
  else()
    target_precompile_headers(${name}_test REUSE_FROM rejoin_test_support)
  endif()
  string(REPLACE _ " " prefix ${name})
  doctest_discover_tests(${name}_test TEST_PREFIX "${prefix}: " PROPERTIES
    LABELS ${folder} ENVIRONMENT "RC_PARAMS=seed=20121106")
endfunction()

rejoin_test(model rejoin_model)
rejoin_test(log rejoin_log rejoin_component rejoin_model)
rejoin_test(raft rejoin_raft rejoin_log rejoin_component rejoin_model)
# The same tests against the protocol with its planted bugs: each must break the claim about it.
rejoin_test(raft_hunt rejoin_raft_hunt rejoin_log_hunt rejoin_component_hunt rejoin_model_hunt SOURCES raft)
rejoin_test(membership rejoin_membership rejoin_raft rejoin_log rejoin_component rejoin_model)
rejoin_test(partitioning rejoin_partitioning rejoin_membership rejoin_raft rejoin_log rejoin_component
  rejoin_model)
rejoin_test(reconcile rejoin_reconcile rejoin_model)
rejoin_test(versions rejoin_versions rejoin_model)
rejoin_test(store rejoin_store rejoin_log rejoin_versions rejoin_component rejoin_model)
rejoin_test(sync rejoin_sync rejoin_reconcile rejoin_store rejoin_versions rejoin_membership rejoin_raft rejoin_log rejoin_component
  rejoin_model)
rejoin_test(client rejoin_client rejoin_versions rejoin_component rejoin_model)
rejoin_test(coordinator rejoin_coordinator rejoin_partitioning rejoin_store rejoin_versions
  rejoin_membership rejoin_raft rejoin_log rejoin_component rejoin_model)
# The whole node on an Env that links nothing of sim/.
rejoin_test(node ${REJOIN_PROTOCOLS})
rejoin_test(distributions rejoin_distributions rejoin_model)
rejoin_test(kernel rejoin_kernel rejoin_distributions rejoin_model
  PRECOMPILE <rapidcheck.h> tests/kernel/wire.hpp)
rejoin_test(faults rejoin_faults rejoin_kernel rejoin_distributions rejoin_model
  PRECOMPILE tests/faults/disk_rig.hpp)
rejoin_test(invariants rejoin_invariants rejoin_model
  PRECOMPILE tests/invariants/story.hpp tests/invariants/raft_facts.hpp)
# The schema is checked by a validator of its own (libvalijson-dev).
rejoin_test(scenario rejoin_hosting rejoin_scenario ${REJOIN_CORE} nlohmann_json::nlohmann_json)
rejoin_test(run rejoin_hosting rejoin_scenario ${REJOIN_CORE}
  PRECOMPILE <algorithm> sim/run/run.hpp sim/scenario/scenario.hpp tests/support/seed_schedule.hpp)
rejoin_test(scale ${REJOIN_CORE})
rejoin_test(explore rejoin_explore rejoin_reports rejoin_scenario ${REJOIN_CORE})
rejoin_test(campaign rejoin_explore rejoin_reports rejoin_scenario ${REJOIN_CORE})
foreach(subject control_plane history parallel pods slurm)
  add_test(NAME "campaign: ${subject}"
    COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/campaign/${subject}.py)
  set_tests_properties("campaign: ${subject}" PROPERTIES LABELS campaign SKIP_RETURN_CODE 77
    ENVIRONMENT "REJOIN=${PROJECT_BINARY_DIR}/rejoin")
endforeach()
set(name "guide: the limit of two voters is as the manual says")
add_test(NAME ${name} COMMAND rejoin run ${CMAKE_CURRENT_SOURCE_DIR}/guide/two-voters.yaml)
set_tests_properties(${name} PROPERTIES LABELS guide PASS_REGULAR_EXPRESSION "of the core, is no member")
rejoin_test(enumerate rejoin_model nlohmann_json::nlohmann_json)
add_dependencies(enumerate_test rejoin rejoin-hunt)
rejoin_test(explain rejoin_explore rejoin_reports rejoin_scenario ${REJOIN_CORE} nlohmann_json::nlohmann_json)
add_dependencies(explain_test rejoin)
rejoin_test(play rejoin_play rejoin_explore rejoin_reports rejoin_scenario ${REJOIN_CORE}
  nlohmann_json::nlohmann_json)
# Never built here: clang-tidy takes its flags.
file(GLOB of_wasm CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/sim/play/wasm/*.cpp)
add_library(rejoin_wasm_lint OBJECT EXCLUDE_FROM_ALL ${of_wasm})
target_link_libraries(rejoin_wasm_lint PRIVATE rejoin_flags)
# Readers of bytes from outside, given anything at all.
rejoin_test(fuzz rejoin_hosting rejoin_scenario ${REJOIN_CORE})
if(REJOIN_FUZZER)
  # The same under libFuzzer: ./dev fuzz-readers.
  add_executable(rejoin_fuzzer fuzz/fuzzer.cpp fuzz/readers.cpp support/seed_schedule.cpp)
  target_link_libraries(rejoin_fuzzer PRIVATE rejoin_flags)
  target_compile_definitions(rejoin_fuzzer PRIVATE REJOIN_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
  target_link_options(rejoin_fuzzer PRIVATE -fsanitize=fuzzer)
  rejoin_link(rejoin_fuzzer rejoin_hosting rejoin_scenario ${REJOIN_CORE})
endif()
# Histories as another checker judges them: skipped where there is no Go, or not its module.
add_executable(rejoin_histories porcupine/histories.cpp)
target_compile_definitions(rejoin_histories PRIVATE REJOIN_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
target_link_libraries(rejoin_histories PRIVATE nlohmann_json::nlohmann_json)
rejoin_link(rejoin_histories rejoin_reports rejoin_scenario ${REJOIN_CORE})
set_target_properties(rejoin_histories PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
add_test(NAME "porcupine: agrees with `linearizable` on what the histories of runs are"
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/porcupine/judge.sh $<TARGET_FILE:rejoin_histories> 80)
set_tests_properties("porcupine: agrees with `linearizable` on what the histories of runs are"
  PROPERTIES LABELS porcupine SKIP_RETURN_CODE 77)
set(name "porcupine: agrees with `rejoin check` on random histories")
add_test(NAME ${name}
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/porcupine/judge.sh ${PROJECT_BINARY_DIR}/rejoin 2000 check)
set_tests_properties(${name} PROPERTIES LABELS porcupine SKIP_RETURN_CODE 77)
foreach(by own checkers)
  set(name "jepsen: histories are judged as `linearizable` does by ${by}")
  add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/jepsen/judge.sh
    $<TARGET_FILE:rejoin_histories> 40 ${by})
  set_tests_properties(${name} PROPERTIES LABELS jepsen SKIP_RETURN_CODE 77)
endforeach()
set(name "sarif: what `--out sarif` writes fits the schema")
add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/sarif/judge.sh
  ${PROJECT_BINARY_DIR}/rejoin ${PROJECT_BINARY_DIR}/sarif)
set_tests_properties(${name} PROPERTIES LABELS sarif SKIP_RETURN_CODE 77)
# Planted bugs, in the whole simulator.
rejoin_test(guide rejoin_explore rejoin_hosting rejoin_reports rejoin_scenario ${REJOIN_CORE})
rejoin_test(hunt rejoin_scenario ${REJOIN_SIMULATOR} ${REJOIN_PROTOCOLS_hunt})
rejoin_test(reports rejoin_reports rejoin_model nlohmann_json::nlohmann_json)
# What repairs cost by the size of the data, fitted as reports fit it.
rejoin_test(exponents rejoin_reports rejoin_sync rejoin_reconcile rejoin_store rejoin_versions
  rejoin_membership rejoin_raft rejoin_log rejoin_component rejoin_model)
# Programs and libraries of others; the library is in C, as theirs may be.
enable_language(C)
add_library(rejoin_test_system MODULE hosting/system.c)
target_include_directories(rejoin_test_system PRIVATE ${PROJECT_SOURCE_DIR})
rejoin_test(hosting rejoin_hosting rejoin_scenario ${REJOIN_CORE})
target_compile_definitions(hosting_test PRIVATE
  REJOIN_TEST_SYSTEM="$<TARGET_FILE:rejoin_test_system>")
add_dependencies(hosting_test rejoin_test_system)
# Unmodified programs in virtual time: one of them asks Linux for nearly everything.
if(REJOIN_REAL)
  add_executable(rejoin_conform real/conform.c)
  target_compile_options(rejoin_conform PRIVATE -O1 -Wall -Wextra)
  find_package(Threads REQUIRED)
  target_link_libraries(rejoin_conform PRIVATE Threads::Threads)
  rejoin_test(real rejoin_hosting rejoin_scenario ${REJOIN_CORE} nlohmann_json::nlohmann_json)
  target_compile_definitions(real_test PRIVATE REJOIN_CONFORM="$<TARGET_FILE:rejoin_conform>")
  add_dependencies(real_test rejoin_conform rejoin)
  set(name "real: searches find the mistakes of a Go and of a Java server")
  add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/real/mistakes.sh $<TARGET_FILE:rejoin>)
  set_tests_properties(${name} PROPERTIES LABELS real SKIP_RETURN_CODE 77)
  set(name "real: searches find the mistakes of Maelstrom nodes in Python, Go and Java")
  add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/real/maelstrom.sh $<TARGET_FILE:rejoin>)
  set_tests_properties(${name} PROPERTIES LABELS real SKIP_RETURN_CODE 77)
  foreach(system etcd nats rabbitmq redis zookeeper)
    set(name "real: ${system} does what its scenarios expect")
    add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/real/servers.sh $<TARGET_FILE:rejoin> ${system})
    set_tests_properties(${name} PROPERTIES LABELS real SKIP_RETURN_CODE 77)
  endforeach()
  set(name "real: each program of the manual's table does what its row says")
  add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/real/programs.sh $<TARGET_FILE:rejoin>)
  set_tests_properties(${name} PROPERTIES LABELS real SKIP_RETURN_CODE 77)
endif()
add_test(NAME "systems: canonical/raft elects and copies, and its known mistakes are found again"
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/systems/libraft.sh $<TARGET_FILE:rejoin>)
set_tests_properties("systems: canonical/raft elects and copies, and its known mistakes are found again"
  PROPERTIES LABELS systems SKIP_RETURN_CODE 77)
# Runs the program as a process, too.
rejoin_test(app ${REJOIN_COMMANDS} ${REJOIN_CORE} nlohmann_json::nlohmann_json)
if(TARGET app_test)
  add_dependencies(app_test rejoin rejoin-hunt rejoin_digest_table)
endif()
add_test(NAME "quick: what ./dev run builds runs the same"
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/quick/judge.sh ${PROJECT_BINARY_DIR}/quick $<TARGET_FILE:rejoin>)
set_tests_properties("quick: what ./dev run builds runs the same"
  PROPERTIES LABELS quick PROCESSORS 2)
add_test(NAME "lint: clang-tidy finds no mistake in new files, and they are formatted"
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/lint/judge.sh ${PROJECT_BINARY_DIR}/lint)
set_tests_properties("lint: clang-tidy finds no mistake in new files, and they are formatted"
  PROPERTIES LABELS lint SKIP_RETURN_CODE 77 PROCESSORS 2)
# The page, in a browser: skipped where there is none.
add_test(NAME "page: in a browser, as the program writes it"
  COMMAND ${PROJECT_SOURCE_DIR}/reports/page/test/lane.sh)
set_tests_properties("page: in a browser, as the program writes it" PROPERTIES LABELS page
  SKIP_RETURN_CODE 77 RUN_SERIAL TRUE ENVIRONMENT "REJOIN=${PROJECT_BINARY_DIR}/rejoin")
rejoin_test(tidy fmt::fmt)
target_compile_definitions(tidy_test PRIVATE REJOIN_CXX="${CMAKE_CXX_COMPILER}")

# ---- Every header compiles alone, and with all others ------------------------------------------
file(GLOB_RECURSE headers CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}
  ${PROJECT_SOURCE_DIR}/model/*.hpp ${PROJECT_SOURCE_DIR}/protocols/*.hpp ${PROJECT_SOURCE_DIR}/sim/*.hpp
  ${PROJECT_SOURCE_DIR}/reports/*.hpp)
set(alone)
foreach(header IN LISTS headers)
  string(MAKE_C_IDENTIFIER ${header} name)
  set(source ${CMAKE_CURRENT_BINARY_DIR}/headers/${name}.cpp)
  file(GENERATE OUTPUT ${source} CONTENT "#include \"${header}\"\n")
  list(APPEND alone ${source})
endforeach()
# Two classes of one name in two headers would link, and one's functions be called for the other.
list(TRANSFORM headers REPLACE "^.+$" "#include \"\\0\"\n")
string(JOIN "" all ${headers})
file(GENERATE OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/headers/all.cpp CONTENT "${all}")
add_library(rejoin_headers_alone OBJECT ${alone} ${CMAKE_CURRENT_BINARY_DIR}/headers/all.cpp)
target_link_libraries(rejoin_headers_alone PRIVATE rejoin_flags fmt::fmt yaml-cpp CLI11::CLI11
  nlohmann_json::nlohmann_json)
# Nobody runs them.
target_compile_options(rejoin_headers_alone PRIVATE -O0)

# ---- The same digests from every compiler and at every optimisation ----------------------------
add_subdirectory(digest)

add_subdirectory(install)
add_subdirectory(init)
