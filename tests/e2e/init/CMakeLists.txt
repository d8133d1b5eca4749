# What `rejoin init` writes, in each language.
set(languages python go rust typescript c c++)
set(toolchains python3 ${go} cargo@cargo "nodejs@node npm@npm" make make)
foreach(language toolchain IN ZIP_LISTS languages toolchains)
  separate_arguments(toolchain)
  set(needs PACKAGES ${toolchain} TARGETS rejoin)
  if(language STREQUAL c++)
    list(APPEND needs rejoin_archive rejoin_main PROPERTIES RESOURCE_LOCK install)
  endif()
  set(script ${CMAKE_CURRENT_SOURCE_DIR}/judge.sh ${language} ${rejoin} ${PROJECT_BINARY_DIR})
  # The stores share their design, so the one that runs fastest stands for all in the search.
  set(search_tier extended)
  if(NOT language STREQUAL c)
    set(search_tier campaign)
    rejoin_test("e2e/init: the store in ${language} builds, survives crashes and has its mistake"
      TIER extended ${needs} COMMAND env SEARCH=no ${script})
  endif()
  rejoin_test("e2e/init: the search finds and shrinks the mistake in the store in ${language}"
    TIER ${search_tier} ${needs} COMMAND ${script})
endforeach()

rejoin_test("e2e/init: its scenario finds the textbook mistakes of a quorum store" TIER nightly
  PACKAGES python3 TARGETS rejoin COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/textbook.sh ${rejoin})

# For clang-tidy, which asks how a file is compiled.
add_library(init_test_store OBJECT EXCLUDE_FROM_ALL ${PROJECT_SOURCE_DIR}/sim/init/templates/cpp/store.cpp
  ${PROJECT_SOURCE_DIR}/sim/init/templates/strategy/cpp/sync.cpp
  ${PROJECT_SOURCE_DIR}/scenarios/strategies/bloom/bloom.cpp)
target_link_libraries(init_test_store PRIVATE rejoin_flags)
