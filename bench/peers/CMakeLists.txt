# rejoin's side of the comparison. The script `run` builds the peers, outside this build.
add_executable(peers_rejoin EXCLUDE_FROM_ALL rejoin.cpp)
target_link_libraries(peers_rejoin PRIVATE rejoin_flags)
rejoin_link(peers_rejoin rejoin_kernel rejoin_model)
