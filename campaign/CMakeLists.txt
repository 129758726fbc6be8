faultline_component(campaign campaign DEPS trial chronicle reports page observe formats checkers sim base
  LIBS fmt::fmt nlohmann_json::nlohmann_json)
