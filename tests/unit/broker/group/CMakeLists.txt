faultline_test(group DEPS group)
