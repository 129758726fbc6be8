# Chooses the compiler if neither the preset, -DCMAKE_CXX_COMPILER nor $CXX names one. Included
# before project().
#
# clang 19 comes first, because the profile was recorded with it and CI uses it. Without any clang,
# CMake takes the system's compiler: g++ 12 or newer builds a slower program.
if(NOT CMAKE_CXX_COMPILER AND NOT DEFINED ENV{CXX})
  find_program(FAULTLINE_CLANG NAMES clang++-19 clang++-20 clang++-21 clang++)
  if(FAULTLINE_CLANG)
    execute_process(COMMAND ${FAULTLINE_CLANG} -dumpversion OUTPUT_VARIABLE version
      OUTPUT_STRIP_TRAILING_WHITESPACE)
    if(version VERSION_GREATER_EQUAL 19)
      set(CMAKE_CXX_COMPILER ${FAULTLINE_CLANG})
      string(REPLACE "clang++" "clang" CMAKE_C_COMPILER ${FAULTLINE_CLANG})
    endif()
  endif()
endif()
