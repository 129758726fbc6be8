faultline_test(replica DEPS node sim)
target_include_directories(test_replica PRIVATE ${PROJECT_SOURCE_DIR}/tests/unit/broker/log)
