# Functions that find third-party libraries.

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

function(rejoin_report_missing)
  if(REJOIN_MISSING)
    message(FATAL_ERROR "rejoin needs these libraries, which were not found:${REJOIN_MISSING}\n"
      "Install them, or name their prefix in CMAKE_PREFIX_PATH.")
  endif()
endfunction()

# Sets `sqlite`, `re2`, `yaml`, `fmt`, `utf8proc`, `cmark` and `crypto` to the libraries to link.
macro(rejoin_name_libraries)
  if(REJOIN_WITH_SEARCH)
    find_package(SQLite3 REQUIRED)
    set(sqlite SQLite::SQLite3)
    if(TARGET SQLite3::SQLite3)  # newer versions of CMake deprecate the other name
      set(sqlite SQLite3::SQLite3)
    endif()
    include(${PROJECT_SOURCE_DIR}/sim/cmake/re2.cmake)
    set(re2 re2::re2)
  endif()
  include(${PROJECT_SOURCE_DIR}/sim/cmake/c_libraries.cmake)
  set(utf8proc rejoin::utf8proc)
  set(cmark rejoin::cmark-gfm-extensions rejoin::cmark-gfm)
  set(crypto rejoin::crypto)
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
endmacro()

# Makes header-only libraries available to a cross compiler. They are linked into a directory of their
# own, because /usr/include would bring along the C library of this machine.
function(rejoin_borrow_headers)
  file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/headers)
  foreach(header IN LISTS ARGN)
    find_path(folder_of_${header} ${header} PATHS /usr/include NO_DEFAULT_PATH REQUIRED)
    file(CREATE_LINK ${folder_of_${header}}/${header} ${PROJECT_BINARY_DIR}/headers/${header}
      SYMBOLIC)
  endforeach()
endfunction()
