faultline_test(process DEPS process sim)
