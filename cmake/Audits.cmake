# CTests that hold the architecture to its word. Each has a control that proves that it can fail.
#
#   symbol_audit       no library but the real backend and the program calls for the time,
#                      randomness, threads, files or sockets
#   forbidden_include  a source that includes across a forbidden arrow does not compile
#   forbidden_erasure  server code that removes a file without runtime/erase.h does not compile
#
# They are told what was built through build/PRESET/audit/*.txt, so that a new component is audited
# without being listed here. The system's Python, not one of a version manager: the interop tests
# need the packages that come with it.
find_program(FAULTLINE_PYTHON python3 PATHS /usr/bin NO_DEFAULT_PATH REQUIRED)

get_property(libraries GLOBAL PROPERTY FAULTLINE_LIBRARIES)
get_property(components GLOBAL PROPERTY FAULTLINE_COMPONENTS)

set(lines "")
foreach(target IN LISTS libraries)
  get_target_property(folders ${target} FAULTLINE_FOLDERS)
  list(GET folders 0 first)
  string(APPEND lines "${first}\t$<TARGET_FILE:${target}>\n")
endforeach()
file(GENERATE OUTPUT ${CMAKE_BINARY_DIR}/audit/libraries.txt CONTENT "${lines}")

set(lines "")
foreach(target IN LISTS components)
  get_target_property(type ${target} TYPE)
  if(type STREQUAL "INTERFACE_LIBRARY")
    set(folders $<TARGET_PROPERTY:${target},INTERFACE_INCLUDE_DIRECTORIES>)
  else()
    set(folders $<TARGET_PROPERTY:${target},INCLUDE_DIRECTORIES>)
  endif()
  get_target_property(own ${target} FAULTLINE_FOLDERS)
  foreach(folder IN LISTS own)
    string(APPEND lines "${folder}\t$<JOIN:${folders},\t>\n")
  endforeach()
endforeach()
file(GENERATE OUTPUT ${CMAKE_BINARY_DIR}/audit/includes.txt CONTENT "${lines}")

set(lines "")
foreach(target IN LISTS libraries)
  get_target_property(own ${target} FAULTLINE_FOLDERS)
  foreach(folder IN LISTS own)
    string(APPEND lines "${folder}\t$<JOIN:$<TARGET_PROPERTY:${target},COMPILE_DEFINITIONS>,\t>\n")
  endforeach()
endforeach()
file(GENERATE OUTPUT ${CMAKE_BINARY_DIR}/audit/definitions.txt CONTENT "${lines}")

# What the audits look at, for a build that leaves the tests out.
add_custom_target(audited DEPENDS ${libraries})

set(audits ${PROJECT_SOURCE_DIR}/tests/support)
add_test(NAME symbol_audit
  COMMAND ${FAULTLINE_PYTHON} ${audits}/symbol_audit.py --nm ${CMAKE_NM}
    --libraries ${CMAKE_BINARY_DIR}/audit/libraries.txt)
add_test(NAME symbol_audit_finds
  COMMAND ${FAULTLINE_PYTHON} ${audits}/symbol_audit.py --nm ${CMAKE_NM}
    --self-test ${CMAKE_CXX_COMPILER})
add_test(NAME forbidden_include
  COMMAND ${FAULTLINE_PYTHON} ${audits}/forbidden_include.py --compiler ${CMAKE_CXX_COMPILER}
    --source ${PROJECT_SOURCE_DIR} --includes ${CMAKE_BINARY_DIR}/audit/includes.txt)
add_test(NAME forbidden_include_finds
  COMMAND ${FAULTLINE_PYTHON} ${audits}/forbidden_include.py --compiler ${CMAKE_CXX_COMPILER}
    --self-test)
add_test(NAME forbidden_erasure
  COMMAND ${FAULTLINE_PYTHON} ${audits}/forbidden_erasure.py ${CMAKE_CXX_COMPILER}
    ${PROJECT_SOURCE_DIR} ${CMAKE_BINARY_DIR}/audit/definitions.txt)
