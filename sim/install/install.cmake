# What leaves this tree: the library for other projects, `cmake --install`, and what `./dev package`
# packs. sim/manual/internals/plugins.md says which headers and names are public.

# ---- rejoin::rejoin, the same from a build and from an installation ------------------------------
# One archive, linked whole: plugins register themselves, and nothing calls them by name.
set(objects)
set(libraries ${REJOIN_CORE} ${REJOIN_ALL} rejoin_embedded)  # in the order of rejoin_link
list(REMOVE_DUPLICATES libraries)
foreach(library IN LISTS libraries)
  list(APPEND objects $<TARGET_OBJECTS:${library}>)
endforeach()
add_library(rejoin_archive STATIC ${objects})
set_target_properties(rejoin_archive PROPERTIES OUTPUT_NAME rejoin EXPORT_NAME archive
  LINKER_LANGUAGE CXX)
target_link_libraries(rejoin_archive PRIVATE ${yaml} ${fmt} ${sqlite} ${re2} ${utf8proc} ${cmark}
  rejoin::wire rejoin::images)

# Apart from it, so that a program with a main of its own keeps that.
add_library(rejoin_main STATIC $<TARGET_OBJECTS:rejoin_entry>)
set_target_properties(rejoin_main PROPERTIES EXPORT_NAME main LINKER_LANGUAGE CXX)

add_library(rejoin_library INTERFACE)
add_library(rejoin::rejoin ALIAS rejoin_library)
set_target_properties(rejoin_library PROPERTIES EXPORT_NAME rejoin)
target_link_libraries(rejoin_library INTERFACE rejoin_main
  "$<LINK_LIBRARY:WHOLE_ARCHIVE,$<TARGET_NAME:rejoin_archive>>" tl::expected)
target_compile_features(rejoin_library INTERFACE cxx_std_20)
# Plugins calculate in runs, too: see rejoin_flags.
target_compile_options(rejoin_library INTERFACE -ffp-contract=off)
# SYSTEM: the warnings that a project turns on are about its own code.
target_include_directories(rejoin_library SYSTEM INTERFACE
  $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>)
if(REJOIN_SANITIZE)
  target_link_options(rejoin_library INTERFACE -fsanitize=${REJOIN_SANITIZE})
endif()

# ---- A program that needs nothing of the machine -------------------------------------------------
if(REJOIN_STATIC)
  # The guard stands before functions of a shared libc. Here it is off: whoever writes plugins links
  # them to another program.
  add_library(rejoin_guard_off OBJECT sim/app/guard.cpp)
  target_link_libraries(rejoin_guard_off PUBLIC rejoin_flags)
  target_compile_definitions(rejoin_guard_off PRIVATE REJOIN_UNGUARDED)
  add_executable(rejoin-static)
  set(libraries rejoin_entry rejoin_guard_off ${REJOIN_ALL})
  list(REMOVE_ITEM libraries rejoin_guard)
  rejoin_link(rejoin-static ${libraries})
  target_link_options(rejoin-static PRIVATE -static -s)
endif()

if(NOT PROJECT_IS_TOP_LEVEL)
  return()
endif()

# ---- cmake --install -----------------------------------------------------------------------------
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)
install(TARGETS rejoin COMPONENT program)
install(CODE "set(source \"${PROJECT_SOURCE_DIR}\")\nset(printed \"${PROJECT_BINARY_DIR}/printed\")"
  COMPONENT program)
install(SCRIPT sim/install/manual.cmake COMPONENT program)

# rejoin_install_printed(FOLDER FILE WORD...): what the program prints when it is called with WORD...
function(rejoin_install_printed folder file)
  list(JOIN ARGN " " words)
  set(printed ${PROJECT_BINARY_DIR}/printed/${file})
  install(CODE "
    file(MAKE_DIRECTORY \"${PROJECT_BINARY_DIR}/printed\")
    execute_process(COMMAND \"$<TARGET_FILE:rejoin>\" ${words} OUTPUT_FILE \"${printed}\"
      COMMAND_ERROR_IS_FATAL ANY)
    file(INSTALL \"${printed}\" DESTINATION \"\${CMAKE_INSTALL_PREFIX}/${folder}\")"
    COMPONENT program)
endfunction()
rejoin_install_printed(share/bash-completion/completions rejoin completion bash)
rejoin_install_printed(share/zsh/vendor-completions _rejoin completion zsh)
rejoin_install_printed(share/fish/vendor_completions.d rejoin.fish completion fish)
rejoin_install_printed(share/man/man1 rejoin.1 man)
# One page for each command that the program offers as an argument of `man`.
install(CODE "set(rejoin \"$<TARGET_FILE:rejoin>\")" COMPONENT program)
install(CODE [[
  execute_process(COMMAND "${rejoin}" complete-words man x OUTPUT_VARIABLE offered
    COMMAND_ERROR_IS_FATAL ANY)
  string(REGEX MATCHALL "\n[^\t\n]+" commands "${offered}")
  list(TRANSFORM commands STRIP)
  foreach(command IN LISTS commands)
    execute_process(COMMAND "${rejoin}" man ${command} OUTPUT_FILE "${printed}/rejoin-${command}.1"
      COMMAND_ERROR_IS_FATAL ANY)
    file(INSTALL "${printed}/rejoin-${command}.1"
      DESTINATION "${CMAKE_INSTALL_PREFIX}/share/man/man1")
  endforeach()]] COMPONENT program)

set(package ${CMAKE_INSTALL_LIBDIR}/cmake/rejoin)
install(TARGETS rejoin_library rejoin_archive rejoin_main EXPORT rejoin COMPONENT library
  INCLUDES DESTINATION include/rejoin)
install(EXPORT rejoin NAMESPACE rejoin:: DESTINATION ${package} FILE rejoin-targets.cmake
  COMPONENT library)
write_basic_package_version_file(${PROJECT_BINARY_DIR}/rejoin-config-version.cmake
  COMPATIBILITY SameMinorVersion)
install(FILES sim/install/rejoin-config.cmake sim/cmake/re2.cmake sim/cmake/c_libraries.cmake
  ${PROJECT_BINARY_DIR}/rejoin-config-version.cmake DESTINATION ${package} COMPONENT library)
# Without those that would ask projects for libraries which only the commands use.
install(DIRECTORY model protocols sim DESTINATION include/rejoin COMPONENT library
  FILES_MATCHING PATTERN "*.hpp" PATTERN "rejoin_system.h" PATTERN schema_values.hpp EXCLUDE
  REGEX "/sim/(app|cmake|distributions|explore|init|install|play|rerun|serve)$" EXCLUDE)

# ---- ./dev package -------------------------------------------------------------------------------
set(CPACK_GENERATOR DEB)
set(CPACK_INSTALL_CMAKE_PROJECTS "${PROJECT_BINARY_DIR};rejoin;program;/")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_PACKAGE_CONTACT "rejoin maintainers <maintainers@localhost>")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "deterministic simulator of replicated systems")
set(CPACK_DEBIAN_PACKAGE_DESCRIPTION
"Runs real membership, Raft, partitioning and data synchronisation on a virtual
clock, over a network, disks and clocks that fail on purpose. One file and one
seed always give the same run. It searches thousands of outages for one that
loses data or serves what is old, shrinks it, and compares how replicas catch up.")
set(CPACK_DEBIAN_PACKAGE_SECTION devel)
set(CPACK_DEBIAN_PACKAGE_RECOMMENDS "bash-completion, libdw1")
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
include(CPack)
