# The build types, and the target rejoin_flags, which carries the options of all our code.

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()
# Code that need not be fast gets -Og, which compiles as fast as -O0 because it emits fewer functions.
# xxHash 0.8.3 forces inlining that g++ cannot do at -Og.
set(REJOIN_COLD_FLAGS -Og -DREJOIN_COLD -DXXH_NO_INLINE_HINTS=1)
# Assertions of libraries stay on in release; ours (CHECK_THAT) always are.
set(CMAKE_CXX_FLAGS_RELEASE "-O2")
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  # Faster still without garbage collection below 2 GB, and without tracking where objects die.
  list(APPEND REJOIN_COLD_FLAGS --param ggc-min-heapsize=2000000 -fstack-reuse=none -fno-lifetime-dse)
  # These passes take time, and barely speed up code compiled at -Og, unless sanitizers instrument it.
  set(REJOIN_SKIPPED_PASSES combine-stack-adjustments compare-elim cprop-registers forward-propagate
    ipa-reference reorder-blocks shrink-wrap split-wide-types thread-jumps tree-fre tree-loop-optimize
    tree-sink tree-slsr)
  if(NOT REJOIN_SANITIZE)
    foreach(pass IN LISTS REJOIN_SKIPPED_PASSES)
      list(APPEND REJOIN_COLD_FLAGS -fno-${pass})
    endforeach()
  endif()
  # Processors that execute out of order gain little from instruction scheduling.
  string(APPEND CMAKE_CXX_FLAGS_RELEASE " --param ggc-min-heapsize=2000000 -fno-schedule-insns2")
endif()
# The build of ./dev run and ./dev test.
list(JOIN REJOIN_COLD_FLAGS " " CMAKE_CXX_FLAGS_QUICK)

find_program(CCACHE ccache)
if(CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CCACHE})
endif()

add_library(rejoin_flags INTERFACE)
target_include_directories(rejoin_flags INTERFACE ${PROJECT_SOURCE_DIR})
target_compile_definitions(rejoin_flags INTERFACE REJOIN_DEFAULT_RANK=::rejoin::Rank::advanced)
# -ffp-contract=off: a fused multiply-add would change results between machines.
# -ffile-prefix-map: the binary names no path of the machine that built it.
# -fno-pch-timestamp: two builds that precompile the same headers agree, so that ccache finds both.
target_compile_options(rejoin_flags INTERFACE
  -ffp-contract=off -ffile-prefix-map=${PROJECT_SOURCE_DIR}/=
  "$<$<CXX_COMPILER_ID:Clang>:SHELL:-Xclang -fno-pch-timestamp>"
  # A file that is compiled with its neighbours is included, and may yet keep types to itself.
  $<$<AND:$<BOOL:${REJOIN_UNITY}>,$<CXX_COMPILER_ID:GNU>>:-Wno-subobject-linkage>)

# Looking for warnings costs compile time, so a user's quick build does it only in edited files.
set(REJOIN_WARNINGS -Wall -Wextra -Wshadow -Wconversion)
if(REJOIN_WERROR OR NOT CMAKE_BUILD_TYPE STREQUAL Quick)
  target_compile_options(rejoin_flags INTERFACE ${REJOIN_WARNINGS})
endif()
if(REJOIN_WERROR)
  set(CMAKE_COMPILE_WARNING_AS_ERROR ON)
endif()

# With the default linker, relinking the test programs takes longer than most changes take to compile.
find_program(MOLD mold)
if(MOLD AND CMAKE_BUILD_TYPE STREQUAL Quick)
  include(CheckLinkerFlag)
  check_linker_flag(CXX -fuse-ld=mold REJOIN_USES_MOLD)
  target_link_options(rejoin_flags INTERFACE $<$<BOOL:${REJOIN_USES_MOLD}>:-fuse-ld=mold>)
endif()
if(REJOIN_SANITIZE)
  target_compile_options(rejoin_flags INTERFACE
    -fsanitize=${REJOIN_SANITIZE} -fno-sanitize-recover=all -fno-omit-frame-pointer)
  target_link_options(rejoin_flags INTERFACE -fsanitize=${REJOIN_SANITIZE}
    # Relocating the sanitizers' tables would double the time that a program takes to start.
    $<$<STREQUAL:$<TARGET_PROPERTY:TYPE>,EXECUTABLE>:-no-pie>
    # As a shared library next to ASan, UBSan ignores its option log_path.
    "$<$<CXX_COMPILER_ID:GNU>:-static-libasan;-static-libubsan>")
endif()
