# How tests are registered. Each has exactly one tier, `default`, `extended`, `nightly` or `campaign`, as a
# ctest label, and a line in needs.tsv, from which `./dev test` learns what to install and build first:
#   TARGETS   CMake targets. One that is not defined, for lack of a library, is left out.
#   PACKAGES  Debian packages. PACKAGE@PROGRAM is installed only if PROGRAM is not in PATH.
#   STEPS     preparations that ./dev knows: compose, engines, node-modules, playground.

# rejoin_record_needs(test|folder|unsupported NAME TIER): records its_TARGETS, its_PACKAGES and its_STEPS.
function(rejoin_record_needs kind name tier)
  list(TRANSFORM its_TARGETS REPLACE "^.+$" "$<$<TARGET_EXISTS:\\0>:target=\\0>")
  list(TRANSFORM its_PACKAGES PREPEND package=)
  list(TRANSFORM its_STEPS PREPEND step=)
  string(JOIN " " needs ${its_TARGETS} ${its_PACKAGES} ${its_STEPS})
  set_property(GLOBAL APPEND_STRING PROPERTY REJOIN_NEEDS "${kind}\t${name}\t${tier}\t${needs}\n")
endfunction()

# rejoin_test("FOLDER: claim" TIER TIER COMMAND WORD... [TARGETS ...] [PACKAGES ...]
#             [STEPS ...] [PROPERTIES NAME VALUE ...]): a test that is a program or a script.
function(rejoin_test name)
  cmake_parse_arguments(PARSE_ARGV 1 its "" TIER "COMMAND;TARGETS;PACKAGES;STEPS;PROPERTIES")
  if(NOT its_TIER MATCHES "^(default|extended|nightly|campaign)$" OR its_UNPARSED_ARGUMENTS)
    message(FATAL_ERROR "The test \"${name}\" needs exactly one of TIER default, extended, nightly and campaign.")
  endif()
  string(REGEX REPLACE ":.*" "" folder "${name}")
  add_test(NAME "${name}" COMMAND ${its_COMMAND})
  # COST: these take longer than doctest cases, so they start first.
  # Lines of progress would make the output of a command depend on the speed of the machine.
  set_tests_properties("${name}" PROPERTIES LABELS "${folder};${its_TIER}" SKIP_RETURN_CODE 77
    COST 1 ENVIRONMENT_MODIFICATION REJOIN_PROGRESS=set:24h ${its_PROPERTIES})
  rejoin_record_needs(test "${name}" ${its_TIER})
endfunction()

# rejoin_test_program(PROGRAM OPTION...): a doctest program. The options are those of discover.py.
function(rejoin_test_program program)
  add_executable(${program})
  rejoin_unity(${program})
  target_precompile_headers(${program} REUSE_FROM rejoin_precompiled)
  set(cases ${CMAKE_CURRENT_BINARY_DIR}/${program}.cmake)
  add_custom_command(TARGET ${program} POST_BUILD BYPRODUCTS ${cases} VERBATIM
    COMMAND python3 -B ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/discover.py $<TARGET_FILE:${program}> ${cases}
      ${ARGN})
  file(CONFIGURE OUTPUT ${program}_include.cmake CONTENT "include(\"${cases}\" OPTIONAL)\n")
  set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES
    ${CMAKE_CURRENT_BINARY_DIR}/${program}_include.cmake)
endfunction()

# rejoin_suite(NAME FOLDERS FOLDER... [LINK LIBRARY...] [TIER extended] [TARGETS ...] [PACKAGES ...]
#              [EXTENDED_TARGETS ...] [EXTENDED_PACKAGES ...] [SUFFIX WORD] [OWN_ALLOCATOR]):
# the program NAME_test, one translation unit with the doctest cases of tests/FOLDER/*.cpp. Each case
# is a ctest test named "FOLDER[ WORD]: case". It has the tier of the suite, or else of the case.
function(rejoin_suite name)
  cmake_parse_arguments(PARSE_ARGV 1 its OWN_ALLOCATOR "TIER;SUFFIX"
    "FOLDERS;LINK;TARGETS;PACKAGES;EXTENDED_TARGETS;EXTENDED_PACKAGES")
  set(program ${name}_test)
  list(TRANSFORM its_FOLDERS REPLACE "^.+$" "${CMAKE_CURRENT_SOURCE_DIR}/\\0/*.cpp" OUTPUT_VARIABLE globs)
  file(GLOB sources CONFIGURE_DEPENDS ${globs})
  rejoin_test_program(${program} --tier=${its_TIER} --suffix=${its_SUFFIX})
  target_sources(${program} PRIVATE ${sources})
  if(NOT its_OWN_ALLOCATOR)
    list(PREPEND its_LINK rejoin_allocator)
  endif()
  rejoin_link(${program} ${its_LINK} rejoin_test_support)

  if(its_TARGETS)
    add_dependencies(${program} ${its_TARGETS})
  endif()
  set(its_TARGETS ${program})
  if(its_TIER)
    set_target_properties(${program} PROPERTIES EXCLUDE_FROM_ALL ON)
  endif()
  list(TRANSFORM its_FOLDERS APPEND " ${its_SUFFIX}")
  list(TRANSFORM its_FOLDERS STRIP)
  foreach(tier default extended nightly)
    foreach(folder IN LISTS its_FOLDERS)
      if(NOT its_TIER OR tier STREQUAL its_TIER)
        rejoin_record_needs(folder "${folder}" ${tier})
      endif()
    endforeach()
    list(APPEND its_TARGETS ${its_EXTENDED_TARGETS})
    list(APPEND its_PACKAGES ${its_EXTENDED_PACKAGES})
  endforeach()
endfunction()

# Call after the last test is registered.
function(rejoin_write_needs)
  get_property(needs GLOBAL PROPERTY REJOIN_NEEDS)
  file(GENERATE OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/needs.tsv CONTENT "${needs}")
endfunction()
