faultline_test(client DEPS client sim)
