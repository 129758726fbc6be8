faultline_test(monitor DEPS monitor sim)
