faultline_component(project COLD
  DEPS application assess
  PRIVATE_LIBS fmt::fmt nlohmann_json::nlohmann_json re2::re2)
