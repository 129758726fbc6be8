faultline_component(programs_system harness/programs/history COLD
  DEPS harness programs formats
  PRIVATE_LIBS fmt::fmt nlohmann_json::nlohmann_json)
