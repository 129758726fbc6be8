# The unit tests, the fuzzers and the Python tests as CTests: docs/internals/testing.md.

# Catch2 2's main takes a minute with sanitizers: built once, plain.
add_library(faultline_catch_main STATIC ${PROJECT_SOURCE_DIR}/tests/support/catch_main.cc)
set_target_properties(faultline_catch_main PROPERTIES UNITY_BUILD OFF)
target_include_directories(faultline_catch_main PUBLIC ${PROJECT_SOURCE_DIR}/tests/support)
target_link_libraries(faultline_catch_main PUBLIC Catch2::Catch2)
target_compile_options(faultline_catch_main PRIVATE -O0 -g0 -fno-sanitize=all)

# faultline_test(NAME [HOT] [ALONE] [SOURCES pattern...] [INCLUDES folder...] [DEPS component...]
#                [LIBS target...]): the sources of this folder are the program test_NAME, or a part
# of a larger one (tests/unit/CMakeLists.txt).
#
#   HOT       the test spends its time in its own code, such as a brute-force reference model, so it
#             is optimised
#   ALONE     it is never a part of a larger program
#   INCLUDES  folders of other tests, whose helpers it uses
function(faultline_test NAME)
  cmake_parse_arguments(ARG "HOT;ALONE" "" "SOURCES;INCLUDES;DEPS;LIBS" ${ARGN})
  if(NOT ARG_SOURCES)
    set(ARG_SOURCES *.cc)
  endif()
  file(GLOB sources ${ARG_SOURCES})
  set(program ${NAME})
  if(NOT ARG_ALONE)
    file(RELATIVE_PATH folder ${PROJECT_SOURCE_DIR}/tests/unit ${CMAKE_CURRENT_SOURCE_DIR})
    faultline_row_of(program ${NAME} ${folder} ${FAULTLINE_LARGE_TESTS})
  endif()

  set_property(GLOBAL APPEND PROPERTY FAULTLINE_TEST_PROGRAMS ${program})
  if(ARG_HOT)
    faultline_remember(test_${program} HOT ${sources})
  else()
    faultline_remember(test_${program} COLD ${sources})
  endif()
  list(TRANSFORM ARG_DEPS PREPEND faultline::)
  list(TRANSFORM ARG_INCLUDES PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/)
  faultline_remember(test_${program} LIBS ${ARG_DEPS} ${ARG_LIBS})
  faultline_remember(test_${program} INCLUDES ${ARG_INCLUDES})
endfunction()

# ./dev makes this virtual environment from tests/requirements.txt.
find_program(FAULTLINE_PYTHON python3 HINTS ${PROJECT_SOURCE_DIR}/build/python/bin)

function(faultline_add_test_programs)
  add_custom_target(unit_tests)
  get_property(programs GLOBAL PROPERTY FAULTLINE_TEST_PROGRAMS)
  list(REMOVE_DUPLICATES programs)
  foreach(name IN LISTS programs)
    faultline_recall(test_${name} HOT COLD LIBS INCLUDES)
    set(target test_${name})
    add_executable(${target})
    faultline_add_sources(${target} "${HOT}" "${COLD}" test)
    target_include_directories(${target} PRIVATE ${INCLUDES})
    target_link_libraries(${target} PRIVATE faultline_catch_main ${LIBS} ${FAULTLINE_MALLOC})
    target_compile_definitions(${target}
      PRIVATE FAULTLINE_TESTDATA="${PROJECT_SOURCE_DIR}/tests/testdata")
    if(name STREQUAL "process")
      target_compile_definitions(${target} PRIVATE FAULTLINE_PYTHON="${FAULTLINE_PYTHON}")
    endif()
    add_dependencies(unit_tests ${target})
    add_test(NAME ${name} COMMAND ${target})
    set_tests_properties(${name} PROPERTIES LABELS unit PROCESSORS 2 COST 60 SKIP_RETURN_CODE 77)
  endforeach()
endfunction()

# faultline_fuzzer(NAME [DEPS component...] [LIBS target...] [SEEDS folder...]): NAME.cc as a
# libFuzzer target, for `./dev fuzz`. Its first inputs are in tests/testdata/fuzz/NAME, when there
# is such a folder, and in the SEEDS, folders under tests/testdata. Only with sanitizers does it
# learn which code an input has reached. In any other build it can replay its seeds.
function(faultline_fuzzer NAME)
  cmake_parse_arguments(ARG "" "" "DEPS;LIBS;SEEDS" ${ARGN})
  set(target fuzz_${NAME})
  add_executable(${target} EXCLUDE_FROM_ALL ${NAME}.cc)
  list(TRANSFORM ARG_DEPS PREPEND faultline::)
  target_link_libraries(${target} PRIVATE ${ARG_DEPS} ${ARG_LIBS})
  if(FAULTLINE_SANITIZE)
    faultline_compile(${target} hot)
  else()
    faultline_compile(${target} cold)
  endif()
  target_link_options(${target} PRIVATE -fsanitize=fuzzer)

  set(seeds "")
  foreach(folder IN ITEMS fuzz/${NAME} LISTS ARG_SEEDS)
    if(IS_DIRECTORY ${PROJECT_SOURCE_DIR}/tests/testdata/${folder})
      string(APPEND seeds " ${PROJECT_SOURCE_DIR}/tests/testdata/${folder}")
    endif()
  endforeach()
  set_property(GLOBAL APPEND_STRING PROPERTY FAULTLINE_FUZZER_LINES
    "${NAME}\t$<TARGET_FILE:${target}>\t${seeds}\n")
endfunction()

# CTest asks pytest for the tests each time it starts (PythonTests.cmake). They learn about the
# build from build.json, so a new component is audited without being listed.
function(faultline_python_tests)
  add_custom_target(test_helpers ALL)
  add_dependencies(test_helpers faultline faultline_core primary_backup supervise)

  set(parts ${FAULTLINE_WITH})
  if(NOT FAULTLINE_APP)
    list(FILTER parts EXCLUDE REGEX "^app")
  endif()
  list(JOIN parts " " parts)
  set(rows "")
  get_property(libraries GLOBAL PROPERTY FAULTLINE_LIBRARIES)
  foreach(library IN LISTS libraries)
    faultline_recall(${library} COMPONENTS HOT COLD)
    set(target faultline_${library})
    set(archive "")
    if(HOT OR COLD)
      set(archive $<TARGET_FILE:${target}>)
      add_dependencies(test_helpers ${target})
    endif()
    foreach(component IN LISTS COMPONENTS)
      faultline_recall(component_${component} FOLDERS)
      faultline_visible_folders(visible ${component})
      list(JOIN FOLDERS " " own)
      list(JOIN visible " " visible)
      set(marks $<JOIN:$<TARGET_PROPERTY:${target},COMPILE_DEFINITIONS>,+>)
      list(APPEND rows "{\"folders\": \"${own}\", \"visible\": \"${visible}\",
  \"archive\": \"${archive}\", \"definitions\": \"${marks}\"}")
    endforeach()
  endforeach()
  list(JOIN rows ",\n" rows)
  file(GENERATE OUTPUT ${PROJECT_BINARY_DIR}/build.json CONTENT "{
\"parts\": \"${parts}\", \"compiler\": \"${CMAKE_CXX_COMPILER}\", \"nm\": \"${CMAKE_NM}\",
\"cmake\": \"${CMAKE_COMMAND}\", \"components\": [\n${rows}]}\n")

  configure_file(${PROJECT_SOURCE_DIR}/cmake/PythonTests.cmake.in PythonTests.cmake @ONLY)
  set_property(DIRECTORY APPEND
    PROPERTY TEST_INCLUDE_FILES ${CMAKE_CURRENT_BINARY_DIR}/PythonTests.cmake)
endfunction()
