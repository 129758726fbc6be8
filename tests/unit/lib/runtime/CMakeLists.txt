faultline_test(runtime DEPS runtime)
