# Every build takes the C++ library of GCC 16 or newer, so that code which passes CI also compiles
# for a release: docs/internals/design/build.md#one-standard-library.
#
# clang takes the newest library that lies in a folder of the system. If that is too old, it gets
# the one in FAULTLINE_GCC_DIR, the folder that has libstdc++.a. ./dev sets that variable.
set(FAULTLINE_GCC_DIR "$ENV{FAULTLINE_GCC_DIR}" CACHE PATH
  "For clang: the folder with libstdc++.a of GCC 16 or newer, if it does not take that by itself")

# Sets RESULT to whether the compiler has a library that is new enough.
function(faultline_has_standard_library RESULT)
  set(CMAKE_TRY_COMPILE_TARGET_TYPE STATIC_LIBRARY)
  try_compile(is_new SOURCE_FROM_CONTENT version.cc
    "#include <version>\nstatic_assert(_GLIBCXX_RELEASE >= 16);\n" NO_CACHE)
  set(${RESULT} ${is_new} PARENT_SCOPE)
endfunction()

faultline_has_standard_library(is_new)
if(NOT is_new AND FAULTLINE_GCC_DIR AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  string(APPEND CMAKE_CXX_FLAGS " --gcc-install-dir=${FAULTLINE_GCC_DIR}")
  # The loader would take the system's older library.
  list(APPEND CMAKE_BUILD_RPATH ${FAULTLINE_GCC_DIR})
  list(APPEND CMAKE_INSTALL_RPATH ${FAULTLINE_GCC_DIR})
  faultline_has_standard_library(is_new)
endif()
if(NOT is_new)
  string(APPEND missing "  libstdc++ of GCC 16 or newer; if clang does not find yours, name the "
    "folder of its libstdc++.a in -DFAULTLINE_GCC_DIR\n")
endif()
