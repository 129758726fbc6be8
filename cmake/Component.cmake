# faultline_component(NAME FOLDER [SUBFOLDERS folder...] [COLD [pattern...]] [DEPS component...]
#                     [LIBS target...] [PRIVATE_LIBS target...])
#
# One library per folder. What a component may include is decided here and nowhere else: its headers
# are linked, one by one, into an include root of its own (build/roots/NAME/FOLDER/*.h), and it sees
# that root and those of its DEPS. An include of anything else does not compile, which is how the
# two iron arrows of docs/internals/architecture.md are kept.
#
#   FOLDER        as an include names it: "base" for lib/base
#   SUBFOLDERS    those that make up the component, if it is not just this folder, which is "."
#   COLD          the sources that are compiled without optimisation (cmake/Compile.cmake): those
#                 that match a pattern such as "explain/*.cc", or all of them if there is no pattern
#   DEPS          components whose headers it may include (they are public: dependants see them too)
#   LIBS          outside libraries that its headers use
#   PRIVATE_LIBS  outside libraries that only its sources use
function(faultline_component NAME FOLDER)
  cmake_parse_arguments(ARG "" "" "SUBFOLDERS;COLD;DEPS;LIBS;PRIVATE_LIBS" ${ARGN})
  if(NOT ARG_SUBFOLDERS)
    set(ARG_SUBFOLDERS .)
  endif()
  set(root ${CMAKE_BINARY_DIR}/roots/${NAME})
  file(REMOVE_RECURSE ${root})
  set(sources "")
  set(headers "")
  set(folders "")
  foreach(subfolder IN LISTS ARG_SUBFOLDERS)
    get_filename_component(folder ${subfolder} ABSOLUTE)
    file(GLOB found CONFIGURE_DEPENDS ${folder}/*.cc)
    list(APPEND sources ${found})
    file(GLOB found CONFIGURE_DEPENDS ${folder}/*.h)
    list(APPEND headers ${found})
    file(MAKE_DIRECTORY ${root}/${FOLDER}/${subfolder})
    file(RELATIVE_PATH folder ${PROJECT_SOURCE_DIR} ${folder})
    list(APPEND folders ${folder})
  endforeach()
  # The headers without a source whose first include they are: `./dev lint --includes` compiles them
  # by themselves.
  set(on_their_own "")
  foreach(header IN LISTS headers)
    file(RELATIVE_PATH file ${CMAKE_CURRENT_SOURCE_DIR} ${header})
    file(CREATE_LINK ${header} ${root}/${FOLDER}/${file} SYMBOLIC)
    string(REGEX REPLACE "\\.h$" ".cc" source ${header})
    if(NOT EXISTS ${source})
      list(APPEND on_their_own ${root}/${FOLDER}/${file})
    endif()
  endforeach()

  set(target faultline_${NAME})
  if(sources)
    if(COLD IN_LIST ARG_KEYWORDS_MISSING_VALUES)
      add_library(${target} STATIC ${sources})
      faultline_compile(${target} cold)
    else()
      faultline_hot_library(${target} "${sources}" ${ARG_COLD})
    endif()
    set(scope PUBLIC)
    target_link_libraries(${target} PRIVATE faultline_warnings)
    # The servers can destroy bytes only through runtime/erase.h.
    if(FOLDER MATCHES "^(broker|zookeeper|quorum)/")
      target_compile_definitions(${target} PRIVATE FAULTLINE_SERVER_CODE)
    endif()
    set_property(GLOBAL APPEND PROPERTY FAULTLINE_LIBRARIES ${target})
  else()
    add_library(${target} INTERFACE)
    set(scope INTERFACE)
  endif()
  add_library(faultline::${NAME} ALIAS ${target})
  target_sources(${target} ${scope} FILE_SET HEADERS BASE_DIRS ${root} FILES ${on_their_own})
  target_include_directories(${target} ${scope} ${root})
  foreach(dep IN LISTS ARG_DEPS)
    target_link_libraries(${target} ${scope} faultline::${dep})
  endforeach()
  target_link_libraries(${target} ${scope} ${ARG_LIBS})
  if(sources)
    target_link_libraries(${target} PRIVATE ${ARG_PRIVATE_LIBS})
  endif()
  set_target_properties(${target}
    PROPERTIES VERIFY_INTERFACE_HEADER_SETS ON
    FAULTLINE_FOLDERS "${folders}")
  set_property(GLOBAL APPEND PROPERTY FAULTLINE_COMPONENTS ${target})
endfunction()

# faultline_hot_library(TARGET SOURCES [pattern...]): a library of optimised code, apart from the
# sources that match a pattern.
function(faultline_hot_library TARGET SOURCES)
  if(ARGN)
    file(GLOB cold CONFIGURE_DEPENDS ${ARGN})
    list(REMOVE_ITEM SOURCES ${cold})
    add_library(${TARGET}_cold OBJECT ${cold})
    faultline_compile(${TARGET}_cold cold)
    target_link_libraries(${TARGET}_cold PRIVATE faultline_warnings)
    target_include_directories(${TARGET}_cold
      PRIVATE $<TARGET_PROPERTY:${TARGET},INCLUDE_DIRECTORIES>)
    target_compile_definitions(${TARGET}_cold
      PRIVATE $<TARGET_PROPERTY:${TARGET},COMPILE_DEFINITIONS>)
    list(APPEND SOURCES $<TARGET_OBJECTS:${TARGET}_cold>)
  endif()
  add_library(${TARGET} STATIC ${SOURCES})
  faultline_compile(${TARGET} hot)
  # Of the copies of an inline function or a template the linker keeps the first. Link options come
  # before all objects, so an optimised copy always wins over one from cold code or from a test.
  target_link_options(${TARGET} INTERFACE $<TARGET_OBJECTS:${TARGET}>)
  if(NOT ARGN)
    set_target_properties(${TARGET} PROPERTIES FAULTLINE_ALL_HOT ON)
  endif()
endfunction()

# faultline_test(NAME [HOT] [SLOW] [DEPS component...] [LIBS target...]): every *.cc of this folder
# as one Catch2 executable and one CTest.
#
#   HOT   the test spends its time in its own code, such as a brute-force reference model, so it is
#         compiled with -O1
#   SLOW  the cases with the tag [slow] are a second CTest, NAME_slow, in the slow tier
function(faultline_test NAME)
  cmake_parse_arguments(ARG "HOT;SLOW" "" "DEPS;LIBS" ${ARGN})
  file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cc)
  set(target test_${NAME})
  add_executable(${target} ${sources})
  target_link_libraries(${target} PRIVATE faultline_warnings faultline_catch_main ${ARG_LIBS})
  if(ARG_HOT AND FAULTLINE_PROFILE)
    faultline_compile(${target} hot)
    target_compile_options(${target} PRIVATE -O1)
  else()
    faultline_compile(${target} test)
  endif()
  foreach(dep IN LISTS ARG_DEPS)
    target_link_libraries(${target} PRIVATE faultline::${dep})
  endforeach()
  target_compile_definitions(${target}
    PRIVATE FAULTLINE_TESTDATA="${PROJECT_SOURCE_DIR}/tests/testdata")
  add_test(NAME ${NAME} COMMAND ${target} $<$<BOOL:${ARG_SLOW}>:~[slow]> COMMAND_EXPAND_LISTS)
  set_tests_properties(${NAME} PROPERTIES LABELS unit PROCESSORS 2)
  if(ARG_SLOW)
    add_test(NAME ${NAME}_slow COMMAND ${target} [slow])
    set_tests_properties(${NAME}_slow PROPERTIES LABELS "unit;slow" PROCESSORS 2)
  endif()
  if(NOT TARGET unit_tests)
    add_custom_target(unit_tests)
  endif()
  add_dependencies(unit_tests ${target})
endfunction()

# faultline_fuzzer(NAME SOURCE [DEPS component...] [LIBS target...] [SEEDS folder...]): a libFuzzer
# target of the build with sanitizers, built and run by `./dev fuzz`. Its first inputs are in
# tests/testdata/fuzz/NAME, when there is such a folder, and in the SEEDS, folders under
# tests/testdata.
function(faultline_fuzzer NAME SOURCE)
  cmake_parse_arguments(ARG "" "" "DEPS;LIBS;SEEDS" ${ARGN})
  if(NOT FAULTLINE_SANITIZE OR NOT CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    return()
  endif()
  set(target fuzz_${NAME})
  add_executable(${target} EXCLUDE_FROM_ALL ${SOURCE})
  target_link_libraries(${target} PRIVATE faultline_warnings ${ARG_LIBS})
  faultline_compile(${target} hot)
  target_link_options(${target} PRIVATE -fsanitize=fuzzer)
  foreach(dep IN LISTS ARG_DEPS)
    target_link_libraries(${target} PRIVATE faultline::${dep})
  endforeach()
  set(seeds "")
  foreach(folder IN ITEMS fuzz/${NAME} LISTS ARG_SEEDS)
    if(IS_DIRECTORY ${PROJECT_SOURCE_DIR}/tests/testdata/${folder})
      string(APPEND seeds " ${PROJECT_SOURCE_DIR}/tests/testdata/${folder}")
    endif()
  endforeach()
  set_property(GLOBAL APPEND_STRING PROPERTY FAULTLINE_FUZZER_LINES
    "${NAME}\t$<TARGET_FILE:${target}>\t${seeds}\n")
endfunction()

# build/dev/fuzzers.txt for `./dev fuzz`: name, executable and folders of seeds, a fuzzer a line.
function(faultline_fuzzer_list)
  get_property(lines GLOBAL PROPERTY FAULTLINE_FUZZER_LINES)
  if(lines)
    file(GENERATE OUTPUT ${CMAKE_BINARY_DIR}/fuzzers.txt CONTENT "${lines}")
  endif()
endfunction()
