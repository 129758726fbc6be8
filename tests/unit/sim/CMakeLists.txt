faultline_test(sim DEPS sim)
