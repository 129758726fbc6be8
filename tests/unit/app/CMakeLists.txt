faultline_test(application INCLUDES ../harness/outputs
  DEPS application app_servers app_init broker_system
  LIBS rapidcheck)
