faultline_test(txn DEPS txn)
