faultline_component(mongodb harness/programs/mongodb COLD
  DEPS base
  PRIVATE_LIBS fmt::fmt nlohmann_json::nlohmann_json PkgConfig::bson faultline::programs)
