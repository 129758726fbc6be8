faultline_test(transaction DEPS transaction)
