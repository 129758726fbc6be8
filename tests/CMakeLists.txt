# Nothing here lists a test: docs/internals/testing.md says how they are found.
include(Tests)
add_subdirectory(unit)
add_subdirectory(fuzz)
add_subdirectory(supervisor)

# The program without app, whatever FAULTLINE_APP says.
add_executable(faultline_core EXCLUDE_FROM_ALL ${PROJECT_SOURCE_DIR}/cli/main.cc)
target_link_libraries(faultline_core PRIVATE faultline::cli ${FAULTLINE_MALLOC})
faultline_compile(faultline_core cold)

add_executable(print_properties EXCLUDE_FROM_ALL interop/java_formats/print_properties.cc)
target_link_libraries(print_properties PRIVATE faultline::base)
faultline_compile(print_properties cold)

faultline_python_tests()
add_dependencies(test_helpers print_properties)
