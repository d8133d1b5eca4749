# The preset wasm32: the simulator as engine.wasm, and the page around it as playground.html.
rejoin_borrow_headers(fmt)
# Counts of 64 bits become sizes of 32 all over the core. They are of what is in memory, so they fit;
# the digests show it.
target_compile_options(rejoin_flags INTERFACE -Wno-shorten-64-to-32)
target_compile_definitions(rejoin_flags INTERFACE JSON_HAS_FILESYSTEM=0 JSON_HAS_EXPERIMENTAL_FILESYSTEM=0)

# ---- yaml-cpp, of which Debian has no build for wasm32 ---------------------------------------------
set(REJOIN_YAML_SOURCE ${PROJECT_SOURCE_DIR}/build/yaml-cpp CACHE PATH "The source of yaml-cpp 0.7")
file(GLOB sources ${REJOIN_YAML_SOURCE}/src/*.cpp)
if(NOT sources)
  message(FATAL_ERROR "There is no source of yaml-cpp in ${REJOIN_YAML_SOURCE}: ./dev playground fetches it")
endif()
# Its parser alone.
list(FILTER sources EXCLUDE REGEX "/(emit[a-z]*|node[a-z_]*|convert|memory|parse|ostream_wrapper|binary)\\.cpp$")
add_library(yaml_parser STATIC ${sources})
target_include_directories(yaml_parser SYSTEM PUBLIC ${REJOIN_YAML_SOURCE}/include)
target_compile_options(yaml_parser PRIVATE -Oz -fexceptions -ffile-prefix-map=${REJOIN_YAML_SOURCE}/=)
rejoin_unity(yaml_parser)

# ---- What runs before and after a simulation -------------------------------------------------------
# wasm_library(NAME FOLDER STEM...)
function(wasm_library name folder)
  list(TRANSFORM ARGN REPLACE "^.+$" "${PROJECT_SOURCE_DIR}/${folder}/\\0.cpp")
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${ARGN})
  list(FILTER sources EXCLUDE REGEX "/(on_disk|yaml_error|schema|schema_values|rerun/(selection|workers)|wasm/.*)\\.cpp$")
  add_library(${name} STATIC ${sources})
  target_link_libraries(${name} PRIVATE rejoin_flags yaml_parser)
  target_compile_definitions(${name} PRIVATE FMT_HEADER_ONLY)
  rejoin_unity(${name})
endfunction()
wasm_library(rejoin_scenario sim/scenario *)
wasm_library(rejoin_explore sim explore/explain/chain explore/fuzz/checkup/premise explore/shrink/*
  explore/trial rerun/*)
wasm_library(rejoin_reports reports cause/* diagram html/page_* html/run_page metric requests
  run/caveats run/failures run/outcomes run/transactions scope shell_word terminal/page)
wasm_library(rejoin_play sim/play *)
# Small rather than fast, so that the page stays under 4 MB. Only the kernel is left out.
foreach(library IN ITEMS attach causes checkers explore invariants model play protocols reports run
    scenario system)
  target_compile_options(rejoin_${library} PRIVATE -Oz)
endforeach()
set_source_files_properties(sim/scenario/parse/yaml.cpp PROPERTIES COMPILE_OPTIONS -fexceptions)

file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_LIST_DIR}/*.cpp)
add_executable(engine.wasm ${sources})
rejoin_unity(engine.wasm)
target_link_libraries(engine.wasm PRIVATE yaml_parser c-printscan-long-double)  # for strtold
rejoin_link(engine.wasm ${REJOIN_CORE} rejoin_play rejoin_explore rejoin_reports rejoin_scenario)
# --stack-first: a stack that overflows is a trap, and damages no data.
target_link_options(engine.wasm PRIVATE -mexec-model=reactor
  LINKER:--export=rejoin_question,--export=rejoin_answer,--export=rejoin_call,--strip-all,--compress-relocations
  LINKER:--stack-first,-z,stack-size=4194304,--initial-memory=33554432,--max-memory=1073741824)
# The linker cannot merge identical functions, of which templates make many. The other passes make
# the module compress better.
add_custom_command(TARGET engine.wasm POST_BUILD
  COMMAND wasm-opt --enable-nontrapping-float-to-int --enable-sign-ext --enable-mutable-globals
    --duplicate-function-elimination --remove-unused-module-elements --memory-packing
    --optimize-instructions --dce --rse --coalesce-locals --reorder-locals --vacuum
    --duplicate-function-elimination --duplicate-function-elimination --remove-unused-module-elements
    engine.wasm -o engine.wasm
  VERBATIM)

# ---- The page --------------------------------------------------------------------------------------
set(page ${PROJECT_SOURCE_DIR}/reports/page)
file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${page}/src/*)
add_custom_command(OUTPUT playground.html machine.mjs
  COMMAND node scripts/playground.mjs ${PROJECT_BINARY_DIR} WORKING_DIRECTORY ${page}
  DEPENDS engine.wasm ${sources} ${page}/scripts/playground.mjs ${page}/package-lock.json
    ${PROJECT_SOURCE_DIR}/scenarios/schema.json VERBATIM)
add_custom_target(playground DEPENDS playground.html)
