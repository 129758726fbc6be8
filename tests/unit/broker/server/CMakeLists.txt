faultline_test(server DEPS server client health sim)
