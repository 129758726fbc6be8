faultline_component(raft DEPS quorum_catalog base)
