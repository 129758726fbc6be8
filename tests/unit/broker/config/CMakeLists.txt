faultline_test(config DEPS config)
