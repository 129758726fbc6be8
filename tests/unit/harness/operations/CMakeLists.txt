faultline_test(operator DEPS operations)
