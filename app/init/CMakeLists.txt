faultline_component(app_init COLD
  DEPS project
  PRIVATE_LIBS fmt::fmt nlohmann_json::nlohmann_json re2::re2)
