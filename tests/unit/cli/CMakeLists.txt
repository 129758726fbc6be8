faultline_test(cli DEPS cli)
