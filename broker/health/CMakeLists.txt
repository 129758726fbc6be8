faultline_component(health COLD
  DEPS health_problems client replication raft
  PRIVATE_LIBS fmt::fmt)
