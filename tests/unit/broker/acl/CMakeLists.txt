faultline_test(acl DEPS acl)
