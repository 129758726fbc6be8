faultline_component(health COLD
  DEPS health_problems client config replication raft
  PRIVATE_LIBS fmt::fmt)
