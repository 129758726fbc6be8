cmake_minimum_required(VERSION 4.4)
if(CMAKE_SOURCE_DIR STREQUAL CMAKE_CURRENT_SOURCE_DIR)
  include(cmake/Defaults.cmake)
endif()
project(faultline VERSION 0.1.0 LANGUAGES C CXX)

set(CMAKE_C_STANDARD 23)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)

option(FAULTLINE_APP "The commands init, app and debug, which test other people's applications"
  ${PROJECT_IS_TOP_LEVEL})
option(FAULTLINE_TESTS "The tests" ${PROJECT_IS_TOP_LEVEL})
option(FAULTLINE_SANITIZE
  "AddressSanitizer, UndefinedBehaviorSanitizer and, with clang, the fuzzers" OFF)
option(FAULTLINE_COVERAGE "Count the lines and branches of the servers that a run reaches (clang)"
  OFF)
option(FAULTLINE_TSAN "ThreadSanitizer (clang)" OFF)
option(FAULTLINE_LIGHT "Optimise lightly and without the profile, to compile sooner" OFF)
set(FAULTLINE_PROFILE "" CACHE STRING
  "\"use\" the profile under tools/, or \"record\" a new one (clang 22)")
set(FAULTLINE_UNITS "" CACHE STRING
  "What is compiled as one unit: \"large\", \"component\" or \"source\" (cmake/Units.cmake)")

list(PREPEND CMAKE_MODULE_PATH ${PROJECT_SOURCE_DIR}/cmake)
include(Libraries)
include(Profile)
include(Units)
include(Compile)
include(Component)
include(Embed)

faultline_add_folders(lib sim broker zookeeper checkers reports harness cli)
if(FAULTLINE_APP)
  faultline_add_folders(app)
endif()
faultline_add_libraries()
include(Program)

if(PROJECT_IS_TOP_LEVEL)
  include(Install)
  include(Portable)
  add_subdirectory(examples)
  add_subdirectory(tests/bench EXCLUDE_FROM_ALL)
  if(FAULTLINE_TESTS)
    enable_testing()
    add_subdirectory(tests)
  elseif(CMAKE_CROSSCOMPILING)
    add_subdirectory(tests/supervisor)  # tests/release/test_aarch64.py runs it in an emulator
  endif()
  faultline_print_summary()
endif()
