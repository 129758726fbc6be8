# The general harness. Neither component may depend on broker/ or on systems/.
faultline_component(harness
  SUBFOLDERS . scenario faults run script steps
  COLD scenario/*.cc steps/*.cc script/*.cc run/control_run.cc run/property_commands.cc
    faults/fault_reach.cc faults/operator_faults.cc faults/words.cc
  HOT scenario/document.cc scenario/fields.cc scenario/sampling.cc scenario/scenario.cc
    scenario/values.cc script/script.cc script/value.cc
  ALONE scenario/allowed_findings.cc
  DEPS base runtime checkers client_checker linearizability sim process reports html capture
  PRIVATE_LIBS tomlplusplus::tomlplusplus re2::re2)
faultline_embed_files(allowed_findings ${CMAKE_CURRENT_SOURCE_DIR}/scenario/ ""
  allowed_findings.toml)

# What starts processes, reads the machine's clock or writes files.
faultline_component(campaign SUBFOLDERS campaign shrink why report hunt COLD
  DEPS harness formats
  LIBS fmt::fmt nlohmann_json::nlohmann_json
  PRIVATE_LIBS re2::re2)
