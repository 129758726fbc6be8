faultline_component(share_checker DEPS log_checker checkers base)
