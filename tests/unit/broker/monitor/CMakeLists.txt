faultline_test(broker_monitor DEPS broker_monitor health server client sim)
