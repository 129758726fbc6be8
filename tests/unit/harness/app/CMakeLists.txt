faultline_test(application DEPS application app_servers app_init LIBS rapidcheck)
