faultline_component(reports
  COLD
  HOT json_text.cc
  DEPS base checkers linearizability
  PRIVATE_LIBS nlohmann_json::nlohmann_json)
