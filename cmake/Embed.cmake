# Text files as constants of the program.
#
# faultline_embed_constants(COMPONENT HEADER NAMESPACE NAME=FILE[,FILE...]...)
#
# A generated source defines a std::string_view for each NAME, which holds its files one after the
# other, and `build`: version, commit and compiler. HEADER declares them. The source is written by
# this same file, which the build runs as a script.
find_package(Git QUIET)

if(CMAKE_SCRIPT_MODE_FILE)
  execute_process(COMMAND ${GIT_EXECUTABLE} rev-parse --short=10 HEAD
    OUTPUT_VARIABLE commit OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
  if(NOT commit)
    set(commit "unknown")
  endif()
  set(source "#include \"${HEADER}\"\n")
  string(APPEND source "using namespace std::string_view_literals;\nnamespace ${NAMESPACE} {\n")
  string(APPEND source
    "const std::string_view build = \"faultline ${VERSION} (commit ${commit}, ${COMPILER})\"sv;\n")
  foreach(constant IN LISTS CONSTANTS)
    string(REGEX REPLACE "[=,]" ";" files "${constant}")
    list(POP_FRONT files name)
    string(APPEND source "const std::string_view ${name} = R\"embedded(")
    foreach(file IN LISTS files)
      file(READ ${file} text)
      # a browser would ask for that file
      string(REGEX REPLACE "//# sourceMappingURL=[^\n]*" "" text "${text}")
      string(APPEND source "${text}")
    endforeach()
    string(APPEND source ")embedded\"sv;\n")
  endforeach()
  file(WRITE ${OUTPUT} "${source}}\n")
  return()
endif()

function(faultline_embed_constants COMPONENT)
  faultline_remember(component_${COMPONENT} CONSTANTS ${ARGN})
endfunction()

# Appends that source to OUTPUTS, if COMPONENT has one.
function(faultline_generate_constants OUTPUTS COMPONENT)
  faultline_recall(component_${COMPONENT} CONSTANTS FOLDERS LIBRARY)
  if(NOT CONSTANTS)
    return()
  endif()
  list(POP_FRONT CONSTANTS HEADER NAMESPACE)
  list(GET FOLDERS 0 folder)
  string(REGEX REPLACE "[a-z_]+=|," ";" inputs "${CONSTANTS}")
  list(TRANSFORM inputs PREPEND ${PROJECT_SOURCE_DIR}/${folder}/ REGEX "^[^/]")
  # Git appends to this file at every commit and checkout.
  execute_process(COMMAND ${GIT_EXECUTABLE} rev-parse --path-format=absolute --git-path logs/HEAD
    WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
    OUTPUT_VARIABLE moves OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
  if(EXISTS "${moves}")
    list(APPEND inputs ${moves})
  endif()
  set(output ${PROJECT_BINARY_DIR}/generated/${COMPONENT}_constants.cc)
  add_custom_command(OUTPUT ${output}
    DEPENDS ${inputs} ${CMAKE_CURRENT_FUNCTION_LIST_FILE}
    WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}/${folder} VERBATIM
    COMMAND ${CMAKE_COMMAND} -DOUTPUT=${output} -DHEADER=${HEADER} -DNAMESPACE=${NAMESPACE}
      "-DCONSTANTS=${CONSTANTS}" -DVERSION=${PROJECT_VERSION}
      "-DCOMPILER=${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}" -P
      ${CMAKE_CURRENT_FUNCTION_LIST_FILE})
  faultline_remember(${LIBRARY} COLD ${output})
  set(${OUTPUTS} ${${OUTPUTS}} ${output} PARENT_SCOPE)
  faultline_source_properties(${output}
    SKIP_UNITY_BUILD_INCLUSION ON COMPILE_OPTIONS -Wno-overlength-strings)
endfunction()

# A source can include "NAME.inc", which has the name and the text of each of the files in ARGN. The
# name is the path below FOLDER, without ENDING. Declare that source as ALONE, so that a changed
# file recompiles nothing else.
function(faultline_embed_files NAME FOLDER ENDING)
  set(rows "")
  foreach(path IN LISTS ARGN)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${FOLDER}${path})
    file(READ ${FOLDER}${path} text)
    string(REPLACE "${ENDING}" "" path ${path})
    string(APPEND rows "{\"${path}\", R\"file(${text})file\"},\n")
  endforeach()
  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/generated/${NAME}.inc CONTENT "@rows@" @ONLY)
endfunction()

# faultline_embed_scenarios(NAME FOLDER [EXCEPT regex]): the files below scenarios/FOLDER.
function(faultline_embed_scenarios NAME FOLDER)
  cmake_parse_arguments(ARG "" "EXCEPT" "" ${ARGN})
  set(folder ${PROJECT_SOURCE_DIR}/scenarios/${FOLDER})
  file(GLOB_RECURSE paths CONFIGURE_DEPENDS RELATIVE ${folder} ${folder}*.toml)
  if(ARG_EXCEPT)
    list(FILTER paths EXCLUDE REGEX "^${ARG_EXCEPT}")
  endif()
  set(last ${paths})
  list(FILTER last INCLUDE REGEX "^(fidelity|hunt|known-bugs)/")
  list(REMOVE_ITEM paths ${last})
  faultline_embed_files(${NAME} ${folder} "" ${paths} ${last})
endfunction()

# The conformance scripts in the folder scripts/ of a system.
function(faultline_embed_scripts NAME)
  set(folder ${CMAKE_CURRENT_SOURCE_DIR}/scripts/)
  file(GLOB paths CONFIGURE_DEPENDS RELATIVE ${folder} ${folder}*.script)
  faultline_embed_files(${NAME} ${folder} .script ${paths})
endfunction()
