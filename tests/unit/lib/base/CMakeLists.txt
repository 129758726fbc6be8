faultline_test(base DEPS base)
