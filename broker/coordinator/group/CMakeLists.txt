faultline_component(group
  DEPS coordinator_common config metadata protocol codec base
  LIBS fmt::fmt)
