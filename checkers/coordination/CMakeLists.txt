faultline_component(coordination checkers/coordination DEPS checkers base PRIVATE_LIBS fmt::fmt)
