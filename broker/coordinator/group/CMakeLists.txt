faultline_component(group SUBFOLDERS . share
  DEPS coordinator_common config metadata protocol codec base
  LIBS fmt::fmt)
