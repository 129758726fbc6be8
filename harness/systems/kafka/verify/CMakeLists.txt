faultline_component(verify COLD
  DEPS kafka harness client checkers runtime base
  PRIVATE_LIBS fmt::fmt)
