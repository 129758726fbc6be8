add_test(NAME primary_backup
  COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/primary_backup.py
    $<TARGET_FILE:primary_backup> ${PROJECT_SOURCE_DIR}/examples/primary_backup/faults.toml
    ${CMAKE_NM})
set_tests_properties(primary_backup PROPERTIES LABELS program)
add_custom_target(test_primary_backup DEPENDS primary_backup)

# Libraries with sanitizers or counters link only into programs that have them too.
if(NOT FAULTLINE_SANITIZE AND NOT FAULTLINE_TSAN AND NOT FAULTLINE_PROFILE STREQUAL "record")
  add_test(NAME installed_package
    COMMAND bash ${CMAKE_CURRENT_SOURCE_DIR}/installed_package.sh ${PROJECT_SOURCE_DIR}
      ${CMAKE_BINARY_DIR})
  set_tests_properties(installed_package PROPERTIES LABELS program)
endif()
