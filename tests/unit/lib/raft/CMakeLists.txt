faultline_test(raft ALONE DEPS raft LIBS rapidcheck)
