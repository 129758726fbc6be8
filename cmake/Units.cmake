# How many sources the compiler gets at once: docs/internals/design/build.md#large-units.
#
#   large      the components of one row below are one library, with a unit for its hot code and one
#              for its cold code. A build of everything takes the least time.
#   component  each component is a library of that kind, so you build only what you link.
#   source     each source is a unit, so an edit is compiled soonest.
if(NOT FAULTLINE_UNITS)
  # The profile and the counters of coverage know a function by its component's unit.
  if(PROJECT_IS_TOP_LEVEL AND NOT FAULTLINE_PROFILE AND NOT FAULTLINE_COVERAGE)
    set(FAULTLINE_UNITS large)
  else()
    set(FAULTLINE_UNITS component)
  endif()
elseif(NOT FAULTLINE_UNITS MATCHES "^(large|component|source)$")
  message(FATAL_ERROR "FAULTLINE_UNITS is \"${FAULTLINE_UNITS}\": use large, component or source")
endif()
string(COMPARE NOTEQUAL ${FAULTLINE_UNITS} source CMAKE_UNITY_BUILD)
set(CMAKE_UNITY_BUILD_BATCH_SIZE 0)

# LIBRARY=FOLDER,... A component belongs to the row with the longest folder that contains it. The
# rows are built from the top, so the slowest come first, and no core waits for one at the end.
# Code that may use the machine directly (tests/audits/test_symbols.py) has rows of its own.
set(FAULTLINE_LARGE_LIBRARIES
  broker=broker
  systems=harness/systems,harness/programs
  app=app
  cli=cli
  checkers=checkers
  app_commands=app/cli,app/init,app/project
  campaign=harness/campaign,harness/property,harness/real,cli/common
  harness=harness,reports
  zookeeper=zookeeper
  process=sim/process,sim/proxy
  quorum=lib/quorum,lib/health
  asio=lib/runtime/asio
  sim=sim
  base=lib)

# Sets RESULT to the name of the row in ARGN that FOLDER belongs to, or to NAME without large units.
function(faultline_row_of RESULT NAME FOLDER)
  set(${RESULT} ${NAME} PARENT_SCOPE)
  if(NOT FAULTLINE_UNITS STREQUAL "large")
    return()
  endif()
  set(longest 0)
  foreach(row IN LISTS ARGN)
    string(REGEX REPLACE "[=,]" ";" starts ${row})
    list(POP_FRONT starts name)
    foreach(start IN LISTS starts)
      string(LENGTH ${start} length)
      if("${FOLDER}/" MATCHES "^${start}/" AND length GREATER longest)
        set(longest ${length})
        set(${RESULT} ${name} PARENT_SCOPE)
      endif()
    endforeach()
  endforeach()
endfunction()
