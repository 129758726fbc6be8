faultline_test(campaign DEPS campaign)
