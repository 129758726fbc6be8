faultline_test(property DEPS property LIBS rapidcheck)
