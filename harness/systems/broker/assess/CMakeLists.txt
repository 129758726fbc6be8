faultline_component(assess SUBFOLDERS . input COLD
  DEPS broker_system harness campaign checkers config base
  PRIVATE_LIBS fmt::fmt nlohmann_json::nlohmann_json re2::re2 PkgConfig::yaml_cpp)
