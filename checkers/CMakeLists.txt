faultline_component(checkers DEPS base)
