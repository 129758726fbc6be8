# The options of the compiler and the linker. A source is compiled in one of three ways:
# docs/internals/design/build.md#compile-time.
#
#   hot    with the flags of the build type: the simulator, the broker and the checkers
#   cold   without optimisation: code that runs once for a command or a failure, and not for each
#          event of a run. It is sped up by lib/base/linking/optimised_copies.cc
#   test   without optimisation and without sanitizers, which need to watch only the libraries that
#          a test calls
#
# With clang each kind has a precompiled header in cmake/precompiled/; g++ accepts one only if every
# flag is the same. Only outside headers belong there, because they never change. A source still
# includes what it uses: `./dev lint` compiles each changed one without these headers.
#
# A precompiled header with the 300 most used headers of our own would save 1 to 4 s in a large
# unit, and cost 14 s once and half a second in each small unit. The full build keeps its line
# tables, which profilers and debuggers need.
#
# The linker is mold, or else lld; gold is deprecated. LLVM's internal switches have few users in
# optimised code, so we do without a lower inlining threshold, which would save 7 % of a hot unit in
# the light build. -O1 without any inlining compiles more slowly: 69 s against 27 s for the quorum's
# unit.
set(FAULTLINE_hot_OPTIONS ${FAULTLINE_PROFILE_OPTIONS})
set(FAULTLINE_cold_OPTIONS -O0)
set(FAULTLINE_test_OPTIONS -O0 $<$<BOOL:${FAULTLINE_SANITIZE}>:-fno-sanitize=all>)

# docs/internals/design/build.md#the-light-build
if(FAULTLINE_LIGHT)
  add_compile_options(-g0)
  set(FAULTLINE_hot_OPTIONS -O1 -fno-strict-aliasing
    $<$<CXX_COMPILER_ID:Clang>:-finline-hint-functions>)
endif()

# Settings that change code generation must be the same in every object file.
add_compile_options(-fno-omit-frame-pointer -fstack-clash-protection)
# A seed must give the same run as on x86-64, where a char has a sign, and where a product is
# rounded before something is added to it.
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")
  add_compile_options(-fsigned-char -ffp-contract=off)
endif()
# Messages name sources as they lie in the tree, and a clone can take from ccache what another has
# compiled.
add_compile_options(-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=)
if(FAULTLINE_SANITIZE)
  # What is left out are checks of each access to an object: half of the code, for mistakes that
  # AddressSanitizer sees as well.
  add_compile_options(-fsanitize=address,undefined -fno-sanitize=alignment,null,object-size,vptr
    -fno-sanitize-recover=all)
  add_link_options(-fsanitize=address,undefined)
  # The fuzzers use the same libraries, and need to know which code an input has reached.
  add_compile_options($<$<CXX_COMPILER_ID:Clang>:-fsanitize=fuzzer-no-link>)
endif()
if(FAULTLINE_TSAN)
  add_compile_options(-fsanitize=thread)
  add_link_options(-fsanitize=thread)
endif()

if(FAULTLINE_COVERAGE)
  add_link_options(-fprofile-instr-generate)
endif()

# mold links the program in a sixth of the time of GNU ld.
set(FAULTLINE_LINKER "the compiler's")
if(PROJECT_IS_TOP_LEVEL AND NOT CMAKE_CROSSCOMPILING AND NOT CMAKE_LINKER_TYPE
  AND NOT CMAKE_EXE_LINKER_FLAGS MATCHES "-fuse-ld")
  include(CheckLinkerFlag)
  set(CMAKE_REQUIRED_QUIET ON)
  foreach(linker mold lld)
    check_linker_flag(CXX -fuse-ld=${linker} FAULTLINE_HAS_${linker})
    if(FAULTLINE_HAS_${linker})
      add_link_options(-fuse-ld=${linker})
      set(FAULTLINE_LINKER ${linker})
      break()
    endif()
  endforeach()
endif()

# What all code needs that includes a header of ours, also in another project. A large frame must
# not step over the guard page of a fiber's stack.
add_library(faultline_headers INTERFACE)
target_include_directories(faultline_headers
  INTERFACE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/lib)
target_compile_features(faultline_headers INTERFACE cxx_std_23)
target_compile_options(faultline_headers INTERFACE -fstack-clash-protection)
include_directories(${PROJECT_BINARY_DIR}/generated)

set(FAULTLINE_WARNINGS -Wall -Wextra -Wpedantic -Wshadow -Wconversion)
# TRY needs __COUNTER__, which both compilers have and the standard lacks.
list(APPEND FAULTLINE_WARNINGS $<$<CXX_COMPILER_ID:Clang>:-Wno-c2y-extensions>)
if(CMAKE_UNITY_BUILD)
  # With several sources in one, a local name may be that of a neighbour's constant, and g++ takes
  # each source for a header.
  list(APPEND FAULTLINE_WARNINGS -Wno-shadow $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
endif()

function(faultline_precompiled_header KIND)
  set(target faultline_precompiled_${KIND})
  set(header ${PROJECT_SOURCE_DIR}/cmake/precompiled/${KIND}.h)
  add_library(${target} OBJECT EXCLUDE_FROM_ALL ${PROJECT_SOURCE_DIR}/cmake/precompiled/empty.cc)
  target_link_libraries(${target} PRIVATE fmt::fmt ${ARGN})
  target_compile_options(${target} PRIVATE ${FAULTLINE_${KIND}_OPTIONS})
  target_precompile_headers(${target} PRIVATE ${header})
  # The result contains its own path, so ccache must not hand it to another clone.
  set(launcher ${CMAKE_CXX_COMPILER_LAUNCHER})
  list(FILTER launcher EXCLUDE REGEX "cache")
  set_target_properties(${target} PROPERTIES CXX_COMPILER_LAUNCHER "${launcher}" UNITY_BUILD OFF)

  # ccache hashes this file in place of the result. It holds the preprocessed header, which is the
  # same in every clone.
  set(result ${PROJECT_BINARY_DIR}/CMakeFiles/${target}.dir/cmake_pch.hxx.pch)
  set(folders $<TARGET_PROPERTY:${target},INCLUDE_DIRECTORIES>)
  separate_arguments(flags UNIX_COMMAND "${CMAKE_CXX_FLAGS}")
  if(CMAKE_CROSSCOMPILING)
    list(APPEND flags --target=${CMAKE_CXX_COMPILER_TARGET} --sysroot=${CMAKE_SYSROOT})
  endif()
  add_custom_command(OUTPUT ${result}.sum
    DEPENDS ${result} VERBATIM COMMAND_EXPAND_LISTS
    COMMAND ${CMAKE_CXX_COMPILER} ${flags} -std=c++23 -DFMT_SHARED
      "-I$<JOIN:${folders},;-I>" -E -P -x c++ ${header} -o ${result}.sum)
  add_custom_target(${target}_header DEPENDS ${result}.sum)
  add_dependencies(${target}_header ${target})
endfunction()

get_property(is_multi_config GLOBAL PROPERTY GENERATOR_IS_MULTI_CONFIG)
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND NOT CMAKE_DISABLE_PRECOMPILE_HEADERS
  AND NOT is_multi_config)
  # else ccache takes no source that uses a precompiled header
  add_compile_options("SHELL:-Xclang -fno-pch-timestamp")
  faultline_precompiled_header(hot)
  faultline_precompiled_header(cold nlohmann_json::nlohmann_json)
  if(FAULTLINE_TESTS)
    faultline_precompiled_header(test Catch2::Catch2)
    target_include_directories(faultline_precompiled_test
      PRIVATE ${PROJECT_SOURCE_DIR}/tests/support)
  endif()
endif()

# faultline_compile(TARGET KIND): the target's sources are compiled as hot, cold or test code.
function(faultline_compile TARGET KIND)
  target_compile_options(${TARGET} PRIVATE ${FAULTLINE_WARNINGS})

  # These folders hold what tests/mutation/components.py lists. All else is compiled as always, and
  # so comes from ccache.
  string(REGEX REPLACE "^faultline_|_cold$" "" library ${TARGET})
  get_property(folders GLOBAL PROPERTY FAULTLINE_${library}_FOLDERS)
    string(CONCAT counted "^(lib/(quorum|runtime)|zookeeper/|"
    "broker/(replica|log|compaction|controller|coordinator|security))")
  if(FAULTLINE_COVERAGE AND "${folders}" MATCHES ${counted})
    target_compile_options(${TARGET} PRIVATE -fprofile-instr-generate -fcoverage-mapping
      "SHELL:-mllvm -runtime-counter-relocation" $<$<STREQUAL:${KIND},cold>:-O0>)
  else()
    target_compile_options(${TARGET} PRIVATE ${FAULTLINE_${KIND}_OPTIONS})
  endif()

  # CMake's own REUSE_FROM passes the header in a way that keeps clones from sharing ccache.
  set(header faultline_precompiled_${KIND})
  if(TARGET ${header})
    set(file ${PROJECT_BINARY_DIR}/CMakeFiles/${header}.dir/cmake_pch.hxx.pch)
    target_compile_options(${TARGET} PRIVATE "SHELL:-include-pch \"${file}\"")
    add_dependencies(${TARGET} ${header}_header)
  endif()
endfunction()
