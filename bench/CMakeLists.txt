faultline_component(bench bench
  DEPS group asio sim trial log_checker client runtime protocol checkers linearizability transactions reports base)
