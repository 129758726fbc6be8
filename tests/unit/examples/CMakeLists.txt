faultline_test(examples DEPS primary_backup)

# Libraries with sanitizers or counters link only into programs that have them too.
if(NOT FAULTLINE_SANITIZE AND NOT FAULTLINE_TSAN AND NOT FAULTLINE_PROFILE STREQUAL "record")
  add_test(NAME installed_package
    COMMAND bash ${CMAKE_CURRENT_SOURCE_DIR}/installed_package.sh ${PROJECT_SOURCE_DIR} ${CMAKE_BINARY_DIR})
  set_tests_properties(installed_package PROPERTIES LABELS program)
endif()
