# Defines rejoin::NAME for the C libraries that have no CMake files in Debian 12. This file is installed
# next to rejoin-config.cmake.
set(rejoin_names utf8proc)
if(REJOIN_WITH_SEARCH)
  list(APPEND rejoin_names cmark-gfm cmark-gfm-extensions)
endif()
if(REJOIN_WITH_SERVERS)
  list(APPEND rejoin_names crypto ssl nghttp2 z)
endif()
foreach(rejoin_name IN LISTS rejoin_names)
  if(REJOIN_STATIC)
    find_library(${rejoin_name}_LIBRARY lib${rejoin_name}.a REQUIRED)
  else()
    find_library(${rejoin_name}_LIBRARY ${rejoin_name} REQUIRED)
  endif()
  if(NOT TARGET rejoin::${rejoin_name})
    add_library(rejoin::${rejoin_name} UNKNOWN IMPORTED)
    set_target_properties(rejoin::${rejoin_name} PROPERTIES IMPORTED_LOCATION ${${rejoin_name}_LIBRARY})
  endif()
endforeach()
if(NOT REJOIN_WITH_SERVERS)
  return()
endif()

# Defines rejoin::images, for all that sim/servers/images links. Only tar, gzip and zstd of libarchive are
# used, so a static link needs none of its other dependencies.
if(NOT TARGET rejoin::images)
  add_library(rejoin::images INTERFACE IMPORTED)
  target_link_libraries(rejoin::images INTERFACE rejoin::crypto)
  set(rejoin_names archive)
  if(REJOIN_STATIC)
    set(rejoin_names libarchive.a libzstd.a libz.a)
  endif()
  foreach(rejoin_name IN LISTS rejoin_names)
    find_library(${rejoin_name}_LIBRARY ${rejoin_name} REQUIRED)
    target_link_libraries(rejoin::images INTERFACE ${${rejoin_name}_LIBRARY})
  endforeach()
endif()

# Defines rejoin::wire, for all that sim/servers/clients/wire links. It prefers two archives in every build: with them,
# a program starts sooner, and needs no MongoDB or Protocol Buffers packages to run.
if(NOT TARGET rejoin::wire)
  find_library(kms_message_LIBRARY NAMES libkms_message-static.a kms_message REQUIRED)
  find_library(protobuf_LIBRARY NAMES libprotobuf.a protobuf REQUIRED)
  add_library(rejoin::wire INTERFACE IMPORTED)
  target_link_libraries(rejoin::wire INTERFACE ${kms_message_LIBRARY} ${protobuf_LIBRARY}
    rejoin::nghttp2 rejoin::z rejoin::ssl rejoin::crypto)
  # A static link needs libcrypto after libssl, wherever else it is named.
  target_link_libraries(rejoin::ssl INTERFACE rejoin::crypto)
endif()
