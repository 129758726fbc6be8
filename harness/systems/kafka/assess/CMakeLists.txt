faultline_component(assess harness/systems/kafka/assess SUBFOLDERS . input COLD
  DEPS kafka harness campaign checkers base
  PRIVATE_LIBS fmt::fmt nlohmann_json::nlohmann_json re2::re2 PkgConfig::yaml_cpp)
faultline_fuzzer(assess_properties ${PROJECT_SOURCE_DIR}/tests/fuzz/assess_properties.cc
  DEPS assess)
