faultline_test(application DEPS application app_servers LIBS rapidcheck)
