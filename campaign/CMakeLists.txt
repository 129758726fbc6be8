faultline_component(campaign campaign DEPS trial reports page observe formats checkers sim base LIBS fmt::fmt nlohmann_json::nlohmann_json)
