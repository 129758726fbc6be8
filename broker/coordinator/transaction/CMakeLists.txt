faultline_component(transaction
  WARM
  DEPS coordinator_common metadata protocol codec base
  LIBS fmt::fmt)
