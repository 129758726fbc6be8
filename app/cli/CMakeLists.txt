faultline_component(app_commands SUBFOLDERS . app debug init COLD
  DEPS cli application app_servers app_init
  PRIVATE_LIBS CLI11::CLI11 nlohmann_json::nlohmann_json fmt::fmt re2::re2)
