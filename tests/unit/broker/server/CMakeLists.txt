faultline_test(server DEPS server client sim)
