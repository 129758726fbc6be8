faultline_test(application DEPS application LIBS rapidcheck)
