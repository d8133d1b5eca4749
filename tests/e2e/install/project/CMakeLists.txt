# A project that adds plugins of its own to rejoin. It takes the installed one (CMAKE_PREFIX_PATH), or
# else fetches and builds it.
cmake_minimum_required(VERSION 3.25)
project(my-rejoin CXX)

include(FetchContent)
set(REJOIN_REPOSITORY "" CACHE STRING "Where rejoin is fetched from")
FetchContent_Declare(rejoin GIT_REPOSITORY ${REJOIN_REPOSITORY} GIT_TAG main FIND_PACKAGE_ARGS 0.1)
FetchContent_MakeAvailable(rejoin)

# The command, with the plugins in it.
add_executable(my-rejoin no_empty_answer.cpp power_cut.cpp)
target_link_libraries(my-rejoin PRIVATE rejoin::rejoin my-sync)

# Plugins in a library: an OBJECT library, because the linker drops from a STATIC one what nobody
# calls by name.
add_library(my-sync OBJECT copy_back.cpp)
target_link_libraries(my-sync PUBLIC rejoin::rejoin)

# A program of one's own that runs scenarios.
add_executable(replay replay.cpp)
target_link_libraries(replay PRIVATE rejoin::rejoin my-sync)
