faultline_test(application DEPS application app_servers app_init kafka LIBS rapidcheck)
target_include_directories(test_application PRIVATE ../harness/outputs)
