# What `cmake -B build` chooses if you do not. It is included before project(), and only if
# Faultline is not a part of another project.

# clang 22 comes first, because the profile was recorded with it and CI uses it. Without any clang,
# CMake takes the system's compiler: g++ 16 or newer builds a slower program.
if(NOT CMAKE_CXX_COMPILER AND NOT DEFINED ENV{CXX})
  find_program(FAULTLINE_CLANG NAMES clang++-22 clang++-23 clang++)
  if(FAULTLINE_CLANG)
    execute_process(COMMAND ${FAULTLINE_CLANG} -dumpversion OUTPUT_VARIABLE version
      OUTPUT_STRIP_TRAILING_WHITESPACE)
    if(version VERSION_GREATER_EQUAL 22)
      set(CMAKE_CXX_COMPILER ${FAULTLINE_CLANG})
      string(REPLACE "clang++" "clang" CMAKE_C_COMPILER ${FAULTLINE_CLANG})
    endif()
  endif()
endif()

if(NOT CMAKE_BUILD_TYPE AND NOT DEFINED ENV{CMAKE_BUILD_TYPE})
  set(CMAKE_BUILD_TYPE Release CACHE STRING "Release, RelWithDebInfo or Debug" FORCE)
endif()
set(CMAKE_CXX_FLAGS_RELEASE "-O2 -g1" CACHE STRING "The compiler's options for Release")
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

find_program(FAULTLINE_CCACHE ccache)
if(FAULTLINE_CCACHE AND NOT "${CMAKE_CXX_COMPILER_LAUNCHER}$ENV{CMAKE_CXX_COMPILER_LAUNCHER}"
  MATCHES "cache")
  list(APPEND CMAKE_CXX_COMPILER_LAUNCHER ${FAULTLINE_CCACHE})
endif()
