faultline_component(invariants DEPS checkers base)
