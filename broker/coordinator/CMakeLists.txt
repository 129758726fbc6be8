faultline_component(coordinator
  DEPS coordinator_common group transaction replica config client runtime)
