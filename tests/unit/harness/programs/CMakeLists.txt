faultline_test(server_failures DEPS programs)
