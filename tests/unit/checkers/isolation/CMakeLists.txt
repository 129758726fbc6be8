faultline_test(isolation DEPS isolation)
