faultline_test(campaign DEPS campaign broker_system)
