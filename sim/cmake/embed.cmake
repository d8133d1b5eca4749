# The library rejoin_embedded, which holds the files that are built into the program.
add_library(rejoin_embedded STATIC)
# ccache does not know which files the assembler reads.
set_target_properties(rejoin_embedded PROPERTIES CXX_COMPILER_LAUNCHER "env;CCACHE_DISABLE=1")

# Defines `std::string_view NAMESPACE::FUNCTION()`, which returns the contents of files:
#   rejoin_embed(NAMESPACE FUNCTION FILES PATH)
#     The bytes of one file.
#   rejoin_embed(NAMESPACE FUNCTION FILES PATH... NAMES NAME...)
#     The name and the text of each file, each followed by a zero byte. See sim::embedded_files.
function(rejoin_embed namespace function)
  cmake_parse_arguments(PARSE_ARGV 2 its "" "" "FILES;NAMES")
  set(symbol rejoin_${function})
  set(contents "")
  set(paths "")
  foreach(path name IN ZIP_LISTS its_FILES its_NAMES)
    cmake_path(ABSOLUTE_PATH path BASE_DIRECTORY ${PROJECT_SOURCE_DIR})
    list(APPEND paths ${path})
    if(its_NAMES)
      string(APPEND contents ".asciz \"${name}\"\n.incbin \"${path}\"\n.byte 0\n")
    else()
      string(APPEND contents ".incbin \"${path}\"\n")
    endif()
  endforeach()
  if(CMAKE_SYSTEM_PROCESSOR STREQUAL wasm32)
    set(begin_section ".section .rodata.${function},\"\",@")
    set(end_section ".size ${symbol}, ${symbol}_end - ${symbol}\n.size ${symbol}_end, 1")
  else()
    set(begin_section ".pushsection .rodata")
    set(end_section ".popsection")
  endif()
  set(source ${PROJECT_BINARY_DIR}/embedded/${function}.cpp)
  configure_file(${CMAKE_CURRENT_FUNCTION_LIST_DIR}/embedded.cpp.in ${source} @ONLY)
  set_source_files_properties(${source} PROPERTIES OBJECT_DEPENDS "${paths}")
  target_sources(rejoin_embedded PRIVATE ${source})
endfunction()

# The built-in scenarios: all but the regression tests and those that need code next to them.
file(GLOB_RECURSE files CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} scenarios/*.yaml)
list(FILTER files EXCLUDE REGEX "^scenarios/(real|regressions|strategies|systems)/")
list(TRANSFORM files REPLACE "^scenarios/(.+)" "\\1" OUTPUT_VARIABLE names)
rejoin_embed(rejoin::sim builtin_data FILES ${files} NAMES ${names})
if(REJOIN_CORE_ONLY)
  return()
endif()

# The files that `rejoin init` writes, without anything that was built or installed next to them.
file(GLOB_RECURSE files CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} sim/init/templates/*)
list(FILTER files EXCLUDE REGEX "/(target|node_modules|__pycache__|results)/")
list(TRANSFORM files REPLACE "^sim/init/templates/(.+)" "\\1" OUTPUT_VARIABLE names)
foreach(folder IN ITEMS real/kafka real/mongodb real/patroni real/raft-store real/redis-cluster
    real/logkv real/shardkv real/operators strategies/bloom maelstrom/broadcast-python)
  file(GLOB example CONFIGURE_DEPENDS LIST_DIRECTORIES false RELATIVE ${PROJECT_SOURCE_DIR}
    scenarios/${folder}/*.*)
  list(APPEND files ${example})
  list(TRANSFORM example REPLACE "^scenarios/[^/]+/(.+)" "examples/\\1")
  list(APPEND names ${example})
endforeach()
rejoin_embed(rejoin::app template_data
  FILES ${files} sim/hosting/rejoin_system.h NAMES ${names} c/rejoin_system.h)

# The manual, for `rejoin help`.
file(GLOB_RECURSE names CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}/sim/manual sim/manual/*.md)
list(TRANSFORM names PREPEND sim/manual/ OUTPUT_VARIABLE files)
rejoin_embed(rejoin::app manual_data FILES ${files} NAMES ${names})

# The HTML report. The playground needs another compiler, and is empty until `./dev playground` has run.
rejoin_embed(rejoin::reports page_shell FILES reports/page/shell.html)
rejoin_embed(rejoin::reports page_style FILES reports/page/dist/page.css)
rejoin_embed(rejoin::reports page_script FILES reports/page/dist/page.js)
file(GLOB playground CONFIGURE_DEPENDS build/wasm32/playground.html)
rejoin_embed(rejoin::reports page_playground FILES ${playground})

# The vDSO through which real programs read the virtual clock, and take shortcuts.
if(REJOIN_REAL)
  set(tracer ${PROJECT_SOURCE_DIR}/sim/servers/linux/tracer)
  set(shortcuts ${PROJECT_SOURCE_DIR}/sim/servers/linux/shortcuts)
  foreach(name IN ITEMS vdso noisy_vdso)
    set(vdso ${PROJECT_BINARY_DIR}/embedded/rejoin_${name}.so)
    add_custom_command(OUTPUT ${vdso}
      COMMAND ${CMAKE_CXX_COMPILER} -x c -O2 -fPIC -ffreestanding -fno-stack-protector -mgeneral-regs-only
        -D$<IF:$<STREQUAL:${name},vdso>,PLAIN,NOISY> -I${PROJECT_SOURCE_DIR}
        -fno-asynchronous-unwind-tables -nostdlib -shared -Wl,-T,${tracer}/vdso.lds
        -Wl,-soname,linux-vdso.so.1 -Wl,--hash-style=both -Wl,-Bsymbolic -Wl,--no-undefined
        -Wl,--build-id=none -o ${vdso} ${tracer}/vdso.c -x c ${shortcuts}/stub.c
      COMMAND truncate --size=4096 ${vdso}  # only its first page is mapped
      DEPENDS ${tracer}/vdso.c ${tracer}/vdso.h ${tracer}/clock_noise.h ${tracer}/vdso.lds
        ${shortcuts}/stub.c ${shortcuts}/page.h VERBATIM)
    rejoin_embed(rejoin::sim::real ${name}_image FILES ${vdso})
  endforeach()
endif()
