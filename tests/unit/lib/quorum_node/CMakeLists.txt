faultline_test(quorum_node DEPS quorum_node sim)
