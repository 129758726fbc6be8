faultline_test(campaign DEPS campaign real broker_system)
