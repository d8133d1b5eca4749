# Whether rejoin works where it was not built.
set(installed rejoin rejoin_archive rejoin_main)
set(here ${CMAKE_CURRENT_SOURCE_DIR})
rejoin_test("e2e/install: a project finds what was installed, and adds plugins" TIER nightly
  TARGETS ${installed} PROPERTIES PROCESSORS 2 RESOURCE_LOCK install
  COMMAND ${here}/outside.sh installed ${PROJECT_BINARY_DIR})
rejoin_test("e2e/install: a project fetches the sources, and adds plugins" TIER nightly
  PACKAGES git PROPERTIES PROCESSORS 2 COMMAND ${here}/outside.sh fetched ${PROJECT_SOURCE_DIR})
rejoin_test("e2e/install: ./dev install leaves a complete program" TIER extended
  TARGETS rejoin PROPERTIES RUN_SERIAL TRUE COMMAND ${here}/dev_install.sh ${PROJECT_BINARY_DIR})
rejoin_test("e2e/install: the optimized program gives the same digest" TIER nightly
  PROPERTIES RUN_SERIAL TRUE COMMAND ${here}/dev_install.sh)
rejoin_test("e2e/install: the Debian package is complete" TIER nightly
  TARGETS rejoin PACKAGES dpkg-dev file PROPERTIES RESOURCE_LOCK install
  COMMAND ${here}/package.sh ${PROJECT_BINARY_DIR})
rejoin_test("e2e/install: plain cmake needs only the program's libraries, wherever they are" TIER extended
  COMMAND python3 -B ${here}/plain_cmake.py ${CMAKE_CXX_COMPILER} ${xxHash_HEADERS} ${CMAKE_PREFIX_PATH})

# For clang-tidy, which asks how a file is compiled.
file(GLOB sources CONFIGURE_DEPENDS project/*.cpp)
add_library(install_test_project OBJECT EXCLUDE_FROM_ALL ${sources})
target_link_libraries(install_test_project PRIVATE rejoin_flags)
