# `./dev test` builds each target whose name begins with test_.
add_executable(test_supervisor supervise.cc)
set_target_properties(test_supervisor PROPERTIES OUTPUT_NAME supervise)
target_link_libraries(test_supervisor PRIVATE faultline_warnings faultline::process faultline::sim)
faultline_compile(test_supervisor cold)

add_test(NAME supervisor
  COMMAND ${FAULTLINE_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/differential.py
    $<TARGET_FILE:test_supervisor>)
set_tests_properties(supervisor PROPERTIES LABELS program)
