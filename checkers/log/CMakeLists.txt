faultline_component(log_checker checkers/log DEPS checkers isolation base)
