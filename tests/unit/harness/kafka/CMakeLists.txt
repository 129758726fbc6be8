faultline_test(kafka DEPS kafka assess verify log_checker)
# Its cluster of simulated brokers.
target_include_directories(test_kafka PRIVATE ../../broker/server)
