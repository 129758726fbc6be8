faultline_component(programs_system COLD
  DEPS harness programs formats
  PRIVATE_LIBS fmt::fmt nlohmann_json::nlohmann_json)
