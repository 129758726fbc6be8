faultline_component(client_checker COLD history_file.cc json_mapping.cc session_lines.cc
  share_lines.cc
  DEPS formats log_checker share_checker coordination linearizability checkers base
  PRIVATE_LIBS fmt::fmt)
