faultline_test(controller DEPS controller)
