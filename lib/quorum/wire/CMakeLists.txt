faultline_component(quorum_wire DEPS raft codec base LIBS fmt::fmt)
