faultline_test(raft DEPS raft LIBS rapidcheck)
