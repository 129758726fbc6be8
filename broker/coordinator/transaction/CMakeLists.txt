faultline_component(transaction
  DEPS coordinator_common metadata protocol codec base
  LIBS fmt::fmt)
