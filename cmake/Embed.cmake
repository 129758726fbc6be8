# faultline_embed(TARGET HEADER NAMESPACE NAME=FILE[,FILE...]...): text files as constants of the
# program.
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

function(faultline_embed TARGET HEADER NAMESPACE)
  string(REGEX REPLACE "[a-z_]+=|," ";" inputs "${ARGN}")
  # Git appends to this file at every commit and checkout.
  execute_process(COMMAND ${GIT_EXECUTABLE} rev-parse --path-format=absolute --git-path logs/HEAD
    WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
    OUTPUT_VARIABLE moves OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
  if(EXISTS "${moves}")
    list(APPEND inputs ${moves})
  endif()
  set(output ${CMAKE_CURRENT_BINARY_DIR}/embedded.cc)
  add_custom_command(OUTPUT ${output}
    DEPENDS ${inputs} ${CMAKE_CURRENT_FUNCTION_LIST_FILE}
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR} VERBATIM
    COMMAND ${CMAKE_COMMAND} -DOUTPUT=${output} -DHEADER=${HEADER} -DNAMESPACE=${NAMESPACE}
      "-DCONSTANTS=${ARGN}" -DVERSION=${PROJECT_VERSION}
      "-DCOMPILER=${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}" -P
      ${CMAKE_CURRENT_FUNCTION_LIST_FILE})
  target_sources(${TARGET} PRIVATE ${output})
  set_source_files_properties(${output}
    PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON
    COMPILE_OPTIONS -Wno-overlength-strings)
endfunction()
