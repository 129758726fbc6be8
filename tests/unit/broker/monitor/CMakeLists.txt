faultline_test(broker_monitor INCLUDES ../server DEPS broker_monitor health server client sim)
