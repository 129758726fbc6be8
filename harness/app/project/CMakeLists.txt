faultline_component(project harness/app/project COLD
  DEPS application assess
  PRIVATE_LIBS fmt::fmt nlohmann_json::nlohmann_json re2::re2)
