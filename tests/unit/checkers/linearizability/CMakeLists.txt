faultline_test(linearizability HOT DEPS linearizability formats reports)
