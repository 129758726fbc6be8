faultline_component(programs_system harness/systems/programs COLD
  DEPS harness programs formats
  PRIVATE_LIBS fmt::fmt nlohmann_json::nlohmann_json)
