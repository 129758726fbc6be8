faultline_test(reports DEPS reports html capture log_checker
  LIBS nlohmann_json::nlohmann_json rapidcheck)
