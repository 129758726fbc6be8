faultline_test(quorum_store DEPS quorum_store sim)
