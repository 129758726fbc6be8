faultline_component(isolation
  COLD describe.cc render_cycle.cc
  DEPS base checkers
  PRIVATE_LIBS nlohmann_json::nlohmann_json)
