faultline_test(quota DEPS quota LIBS rapidcheck)
