faultline_test(metadata DEPS metadata)
