faultline_test(log DEPS log sim)
