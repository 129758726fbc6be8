faultline_component(health broker/health COLD DEPS client replication raft PRIVATE_LIBS fmt::fmt)
