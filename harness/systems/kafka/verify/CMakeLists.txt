faultline_component(verify harness/systems/kafka/verify COLD
  DEPS kafka client checkers runtime base
  PRIVATE_LIBS fmt::fmt)
