# build/store is the complete rejoin command, with the system in store.cpp linked in.
cmake_minimum_required(VERSION 3.25)
project(store CXX)
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()

# Build rejoin from the source directory REJOIN if that is set. Otherwise use the installed one.
set(REJOIN "" CACHE PATH "The sources of rejoin, where it is not installed")
if(NOT REJOIN)
  find_package(rejoin 0.1)
  if(NOT rejoin_FOUND)
    message(FATAL_ERROR "rejoin is not installed. With its sources: cmake -B build -DREJOIN=FOLDER")
  endif()
else()
  include(FetchContent)
  FetchContent_Declare(rejoin SOURCE_DIR ${REJOIN})
  FetchContent_MakeAvailable(rejoin)
endif()

add_executable(store store.cpp)
target_link_libraries(store PRIVATE rejoin::rejoin)
