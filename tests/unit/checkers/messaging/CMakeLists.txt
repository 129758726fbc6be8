faultline_test(messaging DEPS messaging)
