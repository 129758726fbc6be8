faultline_test(linearizability HOT DEPS linearizability reports)
