faultline_component(verify COLD
  DEPS kafka client checkers runtime base
  PRIVATE_LIBS fmt::fmt)
