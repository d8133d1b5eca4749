# The same digests from every compiler, at every optimisation, with every library, on every machine.
include(ExternalProject)

add_executable(rejoin_schedules EXCLUDE_FROM_ALL programs/schedules.cpp)
target_precompile_headers(rejoin_schedules REUSE_FROM rejoin_precompiled)
rejoin_link(rejoin_schedules ${REJOIN_SYSTEMS})
add_executable(rejoin_digest_table EXCLUDE_FROM_ALL programs/table.cpp)
target_link_libraries(rejoin_digest_table PRIVATE rejoin_flags)
set_target_properties(rejoin_schedules rejoin_digest_table PROPERTIES
  RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})

add_custom_target(sampled_digests DEPENDS rejoin_digests rejoin_schedules rejoin_digest_table)
add_custom_target(digests)
add_dependencies(digests sampled_digests)

string(TOLOWER ${CMAKE_BUILD_TYPE} type)
set(this_build "${type}=${PROJECT_BINARY_DIR}/rejoin_digests\n")
set(builds "${this_build}")
set(sampled_builds "${builds}")
# The nightly tests build and compare these. Only `./dev digests` builds them all.
set(sampled gcc-O0 clang-O3)
# digest_variant(PRESET PACKAGES FILE...): the core built as that preset says (CMakePresets.json). A
# build without one of the files that it takes, programs or folders, stands in the list with the
# packages that have them (as in ./dev): the table of digests is an error then, and not a shorter
# one.
function(digest_variant preset packages)
  foreach(file IN LISTS ARGN)
    string(MAKE_C_IDENTIFIER "found_${file}" found)
    find_program(${found} ${file})
    if(NOT ${found} AND NOT EXISTS ${file})
      set(builds "${builds}${preset}!${packages}\n" PARENT_SCOPE)
      if(preset IN_LIST sampled)
        set(sampled_builds "${sampled_builds}${preset}!${packages}\n" PARENT_SCOPE)
      endif()
      return()
    endif()
  endforeach()
  set(dir ${PROJECT_BINARY_DIR}/variants/${preset})
  ExternalProject_Add(variant_${preset}
    SOURCE_DIR ${PROJECT_SOURCE_DIR} BINARY_DIR ${dir} PREFIX ${dir}-meta BUILD_ALWAYS ON
    CONFIGURE_COMMAND ${CMAKE_COMMAND} --preset ${preset} -S ${PROJECT_SOURCE_DIR} -B ${dir}
    BUILD_COMMAND ${CMAKE_COMMAND} --build ${dir} --target rejoin_digests
    INSTALL_COMMAND "" USES_TERMINAL_BUILD ON EXCLUDE_FROM_ALL ON)
  add_dependencies(digests variant_${preset})
  set(program ${dir}/rejoin_digests)
  if(preset STREQUAL aarch64)
    # A program like the others, which machines without it run as one of theirs.
    set(program ${PROJECT_BINARY_DIR}/variants/rejoin_digests-aarch64)
    file(WRITE ${program} "#!/bin/sh\nexec qemu-aarch64 ${dir}/rejoin_digests \"$@\"\n")
    file(CHMOD ${program} PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE)
  endif()
  set(builds "${builds}${preset}=${program}\n" PARENT_SCOPE)
  if(preset IN_LIST sampled)
    add_dependencies(sampled_digests variant_${preset})
    set(sampled_builds "${sampled_builds}${preset}=${program}\n" PARENT_SCOPE)
  endif()
endfunction()

digest_variant(gcc-O0 "g++" g++)
digest_variant(gcc-O3 "g++" g++)
digest_variant(clang-O0 "clang-16" clang++-16)
digest_variant(clang-O3 "clang-16" clang++-16)
digest_variant(libcxx "clang-16 libc++-16-dev libc++abi-16-dev" clang++-16
  /usr/lib/llvm-16/include/c++/v1)
digest_variant(aarch64 "g++-aarch64-linux-gnu qemu-user" aarch64-linux-gnu-g++ qemu-aarch64)
# The very module of the playground, which ./dev builds before it compares.
set(wasm32 "wasm32=${CMAKE_CURRENT_SOURCE_DIR}/wasm32.mjs\n")
string(APPEND builds ${wasm32})
file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/digest-builds-wasm32.txt CONTENT "${this_build}${wasm32}")
string(REGEX MATCH "clang-O0[^\n]*\n" clang "${builds}")
file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/digest-builds-clang.txt CONTENT "${this_build}${clang}")
file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/digest-builds.txt CONTENT "${builds}")
file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/digest-builds-sampled.txt CONTENT "${sampled_builds}")

# A sample, of runs that are short enough for builds without optimisation and for the emulator.
# `./dev digests` runs all of them.
rejoin_test("oracles/digests: schedules are written for programs without YAML" TIER extended
  TARGETS rejoin_schedules PROPERTIES FIXTURES_SETUP digest_sample
  COMMAND rejoin_schedules ${PROJECT_BINARY_DIR}/digest-sample 1 20000 ${PROJECT_SOURCE_DIR}/scenarios)
# This is the second compiler's cheapest build.
rejoin_test("oracles/digests: clang gives the same digests without optimizing" TIER extended
  TARGETS rejoin_digests rejoin_schedules rejoin_digest_table variant_clang-O0 PACKAGES clang-16
  PROPERTIES FIXTURES_REQUIRED digest_sample PROCESSORS 2
  COMMAND rejoin_digest_table ${PROJECT_BINARY_DIR}/digest-builds-clang.txt 40
    ${PROJECT_BINARY_DIR}/digest-sample)
# The playground differs in compiler, optimization, standard library and word size.
rejoin_test("oracles/digests: clang gives the same digests in WebAssembly" TIER nightly
  TARGETS rejoin_digests rejoin_schedules rejoin_digest_table STEPS playground
  PROPERTIES FIXTURES_REQUIRED digest_sample PROCESSORS 2
  COMMAND rejoin_digest_table ${PROJECT_BINARY_DIR}/digest-builds-wasm32.txt 40
    ${PROJECT_BINARY_DIR}/digest-sample)
rejoin_test("oracles/digests: compilers give the same digests, optimising or not" TIER nightly
  TARGETS sampled_digests PACKAGES clang-16
  PROPERTIES FIXTURES_REQUIRED digest_sample PROCESSORS 2
  COMMAND rejoin_digest_table ${PROJECT_BINARY_DIR}/digest-builds-sampled.txt 40
    ${PROJECT_BINARY_DIR}/digest-sample)
