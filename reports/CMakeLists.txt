faultline_component(reports
  COLD
  DEPS base checkers linearizability
  PRIVATE_LIBS nlohmann_json::nlohmann_json)
