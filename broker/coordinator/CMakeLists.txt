faultline_component(coordinator broker/coordinator
  DEPS coordinator_common group transaction replica config client runtime)
