faultline_component(isolation checkers/isolation DEPS base checkers PRIVATE_LIBS nlohmann_json::nlohmann_json)
