faultline_test(reports DEPS reports page capture log_checker LIBS nlohmann_json::nlohmann_json)
