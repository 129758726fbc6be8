faultline_test(property DEPS property kafka LIBS rapidcheck)
