# Functions that define libraries and programs.

# ./dev lists recently edited sources in this file, relative to the top of the repository.
set(edited_list ${PROJECT_BINARY_DIR}/edited.txt)
if(NOT EXISTS ${edited_list})
  file(TOUCH ${edited_list})
endif()
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${edited_list})
file(STRINGS ${edited_list} REJOIN_EDITED)
list(TRANSFORM REJOIN_EDITED PREPEND ${PROJECT_SOURCE_DIR}/)

# rejoin_unity(TARGET): compiles its files as one translation unit, because most compile time goes into
# templates that every file would instantiate again. Their file-local names must therefore differ.
# Recently edited files are compiled separately, so that the next edit recompiles nothing else.
function(rejoin_unity target)
  set_target_properties(${target} PROPERTIES UNITY_BUILD ${REJOIN_UNITY} UNITY_BUILD_BATCH_SIZE 0)
  set_property(SOURCE ${REJOIN_EDITED} PROPERTY SKIP_UNITY_BUILD_INCLUSION ON)
  set_property(SOURCE ${REJOIN_EDITED} PROPERTY COMPILE_OPTIONS ${REJOIN_WARNINGS})
endfunction()

# rejoin_split(TARGET REGEX): compiles the sources that match as one unit, and the others as another.
function(rejoin_split target regex)
  set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
  get_target_property(sources ${target} SOURCES)
  set_property(SOURCE ${sources} PROPERTY UNITY_GROUP rest)
  list(FILTER sources INCLUDE REGEX ${regex})
  set_property(SOURCE ${sources} PROPERTY UNITY_GROUP matching)
endfunction()

# rejoin_precompile(NAME): parses the headers that nearly every file includes. Files still include
# what they use: a build with CMAKE_DISABLE_PRECOMPILE_HEADERS=ON fails where they do not.
function(rejoin_precompile name)
  file(CONFIGURE OUTPUT precompiled.cpp CONTENT "")
  add_library(${name} OBJECT EXCLUDE_FROM_ALL ${PROJECT_BINARY_DIR}/precompiled.cpp)
  target_link_libraries(${name} PRIVATE rejoin_flags)
  # In quotes they are found as any file finds them, by no path of this machine.
  target_precompile_headers(${name} PRIVATE <algorithm> <deque> <functional> <memory>
    [["model/algo.hpp"]] [["model/check.hpp"]] [["model/env.hpp"]] [["model/facts.hpp"]]
    [["model/run_record.hpp"]] [["model/schedule.hpp"]])
  if(REJOIN_WITH_RUNNER)
    target_precompile_headers(${name} PRIVATE <filesystem> <sstream>)
  endif()
endfunction()
if(REJOIN_WITH_RUNNER)
  target_link_libraries(rejoin_flags INTERFACE ${json})
endif()
rejoin_precompile(rejoin_precompiled)

# rejoin_unit(NAME SOURCE...): an OBJECT library, so that the linker keeps the registrations of plugins.
function(rejoin_unit name)
  add_library(${name} OBJECT EXCLUDE_FROM_ALL ${ARGN})
  target_link_libraries(${name} PUBLIC rejoin_flags)
  target_precompile_headers(${name} REUSE_FROM rejoin_precompiled)
  rejoin_unity(${name})
endfunction()

# rejoin_library(NAME PART runner|search|servers [CORE] FOLDERS FOLDER... [LINK LIBRARY...]): declares
# the library rejoin_NAME, and adds it to REJOIN_RUNNER, REJOIN_SEARCH or REJOIN_SERVERS. With CORE it
# is also in REJOIN_CORE, which uses no YAML, terminal or threads, and builds with any compiler.
# LINK names third-party libraries. The project's own are linked by each program (rejoin_link).
macro(rejoin_library name)
  cmake_parse_arguments(its CORE PART "FOLDERS;LINK" ${ARGN})
  foreach(folder IN LISTS its_FOLDERS)
    set(library_of_${folder} rejoin_${name})
  endforeach()
  list(APPEND rejoin_folders ${its_FOLDERS})
  string(TOUPPER ${its_PART} part)
  if(REJOIN_WITH_${part} OR (its_CORE AND REJOIN_CORE_ONLY))
    rejoin_unit(rejoin_${name})
    target_link_libraries(rejoin_${name} PUBLIC ${its_LINK})
    list(APPEND REJOIN_${part} rejoin_${name})
    if(its_CORE)
      list(APPEND REJOIN_CORE rejoin_${name})
    endif()
  endif()
endmacro()

# Gives each source to the library of its innermost declared directory.
function(rejoin_add_libraries)
  list(TRANSFORM rejoin_folders APPEND /*.cpp)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} ${rejoin_folders})
  list(REMOVE_DUPLICATES sources)
  # These belong to other targets.
  list(FILTER sources EXCLUDE REGEX "/(app/(allocator|guard|main)|init/templates/.*|libraft/libraft)\.cpp$")
  if(NOT REJOIN_REAL)
    # Only the images and the wire protocols are portable.
    list(FILTER sources EXCLUDE REGEX "^sim/servers/(linux/|clients/(requests/)?[^/]+$|host/)")
  endif()
  foreach(source IN LISTS sources)
    set(folder ${source})
    while(NOT DEFINED library_of_${folder})
      cmake_path(GET folder PARENT_PATH folder)
    endwhile()
    set(library ${library_of_${folder}})
    if(source STREQUAL model/mutant.cpp)
      set(library rejoin_protocols)  # It is compiled again with the planted bugs.
    endif()
    if(TARGET ${library})
      target_sources(${library} PRIVATE ${source})
    endif()
  endforeach()
endfunction()

# rejoin_link(PROGRAM LIBRARY...): links libraries of the project, which may come in any order.
function(rejoin_link program)
  set(libraries ${ARGN})
  if(rejoin_protocols_hunt IN_LIST libraries)  # it takes the place of the ordinary protocols
    list(REMOVE_ITEM libraries rejoin_protocols)
  endif()
  # The core comes first, so that the linker takes its template instances, which may be optimized.
  set(others ${libraries})
  list(REMOVE_ITEM others ${REJOIN_CORE} rejoin_protocols_hunt rejoin_host rejoin_hosting)
  list(REMOVE_ITEM libraries ${others})
  target_link_libraries(${program} PRIVATE ${libraries} ${others} rejoin_embedded)
endfunction()

# rejoin_program(NAME LIBRARY...): a command-line program.
function(rejoin_program name)
  add_executable(${name} EXCLUDE_FROM_ALL)
  target_precompile_headers(${name} REUSE_FROM rejoin_precompiled)
  rejoin_link(${name} rejoin_allocator ${ARGN})
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
endfunction()

# rejoin_compile_with(FLAGS LIBRARY...): adds flags to those of the libraries that are configured.
function(rejoin_compile_with flags)
  rejoin_precompile(rejoin_precompiled_again)
  target_compile_options(rejoin_precompiled_again PRIVATE "SHELL:${flags}")
  foreach(library IN LISTS ARGN)
    if(TARGET ${library})
      target_compile_options(${library} PRIVATE "SHELL:${flags}")
      target_precompile_headers(${library} REUSE_FROM rejoin_precompiled_again)
    endif()
  endforeach()
endfunction()

# rejoin_optimize(LIBRARY...): compiles these libraries of a quick build at -O2.
function(rejoin_optimize)
  list(TRANSFORM REJOIN_SKIPPED_PASSES PREPEND -f OUTPUT_VARIABLE passes)
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    list(APPEND passes -fstack-reuse=all -flifetime-dse=2)
  endif()
  string(JOIN " " flags -O2 -UREJOIN_COLD -UXXH_NO_INLINE_HINTS ${passes})
  rejoin_compile_with(${flags} ${ARGN})
endfunction()

# rejoin_compile_quickly(LIBRARY...): compiles these libraries of a release build like a quick build.
function(rejoin_compile_quickly)
  list(JOIN REJOIN_COLD_FLAGS " " flags)
  rejoin_compile_with(${flags} ${ARGN})
endfunction()

# rejoin_describe_build(SOURCE): defines the commit, which is empty outside a repository, and whether
# this is the quick build of ./dev. Only SOURCE is recompiled when the commit changes.
function(rejoin_describe_build source)
  execute_process(COMMAND git -C ${PROJECT_SOURCE_DIR} rev-parse --short=12 HEAD
    OUTPUT_VARIABLE commit OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
  if(EXISTS ${PROJECT_SOURCE_DIR}/.git/logs/HEAD)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/.git/logs/HEAD)
  endif()
  set(quick false)
  if(CMAKE_BUILD_TYPE STREQUAL Quick AND PROJECT_IS_TOP_LEVEL AND NOT REJOIN_SANITIZE)
    set(quick true)
  endif()
  set_source_files_properties(${source} PROPERTIES SKIP_PRECOMPILE_HEADERS ON
    COMPILE_DEFINITIONS "REJOIN_COMMIT=\"${commit}\";REJOIN_IS_QUICK=${quick}")
endfunction()
