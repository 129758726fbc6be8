faultline_test(quorum_node ALONE DEPS quorum_node sim)
