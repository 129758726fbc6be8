faultline_test(raft SLOW DEPS raft LIBS rapidcheck)
