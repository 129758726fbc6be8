faultline_component(zookeeper_health COLD
  DEPS health_problems runtime
  PRIVATE_LIBS fmt::fmt)
