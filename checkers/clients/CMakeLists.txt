faultline_component(client_checker COLD history_file.cc history_json.cc session_lines.cc
  share_lines.cc
  DEPS formats log_checker share_checker coordination linearizability checkers base
  PRIVATE_LIBS fmt::fmt nlohmann_json::nlohmann_json)
