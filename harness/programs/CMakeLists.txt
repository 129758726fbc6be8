faultline_component(programs harness/programs
  COLD
  DEPS harness process
  PRIVATE_LIBS fmt::fmt nlohmann_json::nlohmann_json re2::re2)
file(GLOB presets CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR}/servers servers/*.toml)
faultline_embed(presets.cc presets ${CMAKE_CURRENT_SOURCE_DIR}/servers/ .toml ${presets})
