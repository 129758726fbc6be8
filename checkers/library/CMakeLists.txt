faultline_component(library_checker COLD
  DEPS checkers base
  PRIVATE_LIBS fmt::fmt nlohmann_json::nlohmann_json)
