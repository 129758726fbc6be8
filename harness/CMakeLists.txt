# The general harness. Neither component may depend on broker/ or on systems/.
faultline_component(harness harness SUBFOLDERS . scenario faults run COLD scenario/*.cc
  DEPS base runtime checkers linearizability sim reports page capture
  PRIVATE_LIBS PkgConfig::tomlplusplus)

# What starts processes, reads the machine's clock or writes files.
faultline_component(campaign harness SUBFOLDERS campaign shrink why report hunt COLD
  DEPS harness formats
  LIBS fmt::fmt nlohmann_json::nlohmann_json)

add_subdirectory(property)
add_subdirectory(systems/kafka)
