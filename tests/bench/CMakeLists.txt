faultline_component(bench tests/bench
  DEPS group asio sim kafka log_checker client runtime protocol checkers linearizability isolation reports base)
