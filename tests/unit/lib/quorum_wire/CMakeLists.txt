faultline_test(quorum_wire DEPS quorum_wire protocol)
