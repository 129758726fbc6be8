faultline_test(campaign DEPS campaign kafka)
