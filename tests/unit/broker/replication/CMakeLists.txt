faultline_test(replication ALONE DEPS replication)
