faultline_test(campaign DEPS application app_servers campaign kafka)
