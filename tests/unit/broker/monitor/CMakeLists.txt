faultline_test(broker_monitor DEPS broker_monitor health server client sim)
# Its cluster of simulated brokers.
target_include_directories(test_broker_monitor PRIVATE ../server)
