faultline_component(raft quorum/raft DEPS base)
