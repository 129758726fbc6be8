faultline_component(log_checker DEPS checkers isolation base)
