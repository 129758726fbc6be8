faultline_test(founding DEPS founding)
