faultline_test(campaign DEPS application campaign kafka)
