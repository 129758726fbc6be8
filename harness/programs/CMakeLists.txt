faultline_component(programs harness/programs
  COLD
  DEPS harness process
  PRIVATE_LIBS fmt::fmt nlohmann_json::nlohmann_json re2::re2)
set(servers ${PROJECT_SOURCE_DIR}/harness/app/servers/)
file(GLOB presets CONFIGURE_DEPENDS RELATIVE ${servers} ${servers}*/server.toml)
faultline_embed(presets.cc presets ${servers} /server.toml ${presets})
