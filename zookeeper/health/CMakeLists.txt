faultline_component(zookeeper_health zookeeper/health COLD
  DEPS health_problems runtime
  PRIVATE_LIBS fmt::fmt)
