faultline_test(coordination DEPS coordination)
