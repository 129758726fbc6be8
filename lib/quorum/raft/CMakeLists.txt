faultline_component(raft quorum/raft DEPS quorum_catalog base)
