faultline_component(health broker/health COLD
  DEPS health_problems client replication raft
  PRIVATE_LIBS fmt::fmt)
