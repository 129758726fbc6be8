# The three ways in which a source is compiled: docs/internals/decisions/0025-build-time.md.
#
#   hot    with the flags of the preset: the simulator, the broker and the checkers
#   cold   without optimisation: code that runs once for a command or a failure, and not for each
#          event of a run
#   test   without optimisation and without sanitizers, which need to watch only the libraries that
#          a test calls
#
# With clang each kind has a precompiled header in cmake/precompiled/; g++ accepts one only if every
# flag is the same. Only outside headers belong there: one of ours would be visible across the
# arrows that Component.cmake keeps. A source still includes what it uses: `./dev lint --includes`
# compiles each one without these headers.
set(FAULTLINE_hot_OPTIONS ${FAULTLINE_PROFILE_OPTIONS})
set(FAULTLINE_cold_OPTIONS -O0)
set(FAULTLINE_test_OPTIONS -O0 $<$<BOOL:${FAULTLINE_SANITIZE}>:-fno-sanitize=all>)

# The light build inlines only tiny functions, and selects instructions as the compiler does for
# -O0: docs/internals/decisions/0041-light-build.md.
if(FAULTLINE_LIGHT)
  add_compile_options(-g0)
  set(FAULTLINE_hot_OPTIONS -O1 -fno-strict-aliasing "SHELL:-Xclang -disable-lifetime-markers"
    "SHELL:-mllvm -inline-threshold=15" "SHELL:-mllvm -inlinehint-threshold=15"
    "SHELL:-mllvm -fast-isel")
endif()

if(FAULTLINE_COVERAGE)
  add_link_options(-fprofile-instr-generate)
endif()

function(faultline_precompiled_header KIND)
  set(target faultline_precompiled_${KIND})
  set(header ${PROJECT_SOURCE_DIR}/cmake/precompiled/${KIND}.h)
  add_library(${target} OBJECT EXCLUDE_FROM_ALL ${PROJECT_SOURCE_DIR}/cmake/precompiled/empty.cc)
  target_link_libraries(${target} PRIVATE fmt::fmt ${ARGN})
  target_compile_options(${target} PRIVATE ${FAULTLINE_${KIND}_OPTIONS})
  target_precompile_headers(${target} PRIVATE ${header})
  # The result contains its own path, so ccache must not hand it to another clone.
  set_target_properties(${target}
    PROPERTIES CXX_COMPILER_LAUNCHER "${FAULTLINE_TIMER}" UNITY_BUILD OFF)

  # ccache hashes this file in place of the result. It holds the preprocessed header, which is the
  # same in every clone.
  set(result ${CMAKE_BINARY_DIR}/CMakeFiles/${target}.dir/cmake_pch.hxx.pch)
  set(folders $<TARGET_PROPERTY:${target},INCLUDE_DIRECTORIES>)
  if(CMAKE_CROSSCOMPILING)
    set(cross --target=${CMAKE_CXX_COMPILER_TARGET} --sysroot=${CMAKE_SYSROOT})
  endif()
  add_custom_command(OUTPUT ${result}.sum
    DEPENDS ${result} VERBATIM COMMAND_EXPAND_LISTS
    COMMAND ${CMAKE_CXX_COMPILER} ${cross} -std=c++20 -DFMT_SHARED
      "$<$<BOOL:${folders}>:-I$<JOIN:${folders},;-I>>" -E -P -x c++ ${header} -o ${result}.sum)
  add_custom_target(${target}_header DEPENDS ${result}.sum)
  add_dependencies(faultline_precompiled_headers ${target}_header)
endfunction()

if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND NOT CMAKE_DISABLE_PRECOMPILE_HEADERS)
  # else ccache takes no source that uses a precompiled header
  add_compile_options("SHELL:-Xclang -fno-pch-timestamp")
  add_custom_target(faultline_precompiled_headers)
  faultline_precompiled_header(hot)
  faultline_precompiled_header(cold nlohmann_json::nlohmann_json)
  if(FAULTLINE_TESTS)
    faultline_precompiled_header(test Catch2::Catch2)
    target_include_directories(faultline_precompiled_test
      PRIVATE ${PROJECT_SOURCE_DIR}/tests/support)
  endif()
endif()

# faultline_compile(TARGET KIND): the target's sources are compiled as hot, cold or test code.
# CMake's own REUSE_FROM would name the precompiled header by the path of the clone, so that clones
# could not share what ccache has compiled.
function(faultline_compile TARGET KIND)
  # These folders hold what tests/mutation/components.py lists. All else is compiled as always, and
  # so comes from ccache.
  file(RELATIVE_PATH folder ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR})
  set(counted
    "^(lib/quorum|broker/(replica|log|compaction|controller|coordinator|security)|zookeeper/tree)")
  if(FAULTLINE_COVERAGE AND folder MATCHES ${counted})
    target_compile_options(${TARGET} PRIVATE -fprofile-instr-generate -fcoverage-mapping
      "SHELL:-mllvm -runtime-counter-relocation" $<$<STREQUAL:${KIND},cold>:-O0>)
  else()
    target_compile_options(${TARGET} PRIVATE ${FAULTLINE_${KIND}_OPTIONS})
  endif()
  if(TARGET faultline_precompiled_${KIND})
    target_compile_options(${TARGET}
      PRIVATE "SHELL:-include-pch CMakeFiles/faultline_precompiled_${KIND}.dir/cmake_pch.hxx.pch")
    add_dependencies(${TARGET} faultline_precompiled_${KIND}_header)
  endif()
endfunction()
