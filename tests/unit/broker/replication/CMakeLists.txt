faultline_test(replication DEPS replication)
