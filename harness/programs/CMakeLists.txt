faultline_component(programs
  COLD
  DEPS harness process
  PRIVATE_LIBS fmt::fmt nlohmann_json::nlohmann_json re2::re2)
