# canonical/raft as a system, if it is installed (Debian: libraft-dev).
find_path(RAFT_HEADERS raft/fixture.h)
find_library(RAFT_LIBRARY raft)
if(RAFT_HEADERS AND RAFT_LIBRARY)
  add_library(rejoin_libraft MODULE EXCLUDE_FROM_ALL scenarios/systems/libraft/libraft.cpp)
  target_include_directories(rejoin_libraft PRIVATE ${PROJECT_SOURCE_DIR} ${RAFT_HEADERS})
  target_compile_options(rejoin_libraft PRIVATE ${REJOIN_WARNINGS})
  target_link_libraries(rejoin_libraft PRIVATE ${RAFT_LIBRARY})
  # Its scenarios look for it in build/quick/systems.
  set_target_properties(rejoin_libraft PROPERTIES PREFIX "" OUTPUT_NAME libraft
    LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/systems)
endif()
