faultline_test(isolation HOT DEPS isolation)
