faultline_component(coordinator
  WARM
  DEPS coordinator_common group transaction replica config client runtime)
