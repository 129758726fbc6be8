faultline_test(property DEPS property broker_system LIBS rapidcheck)
