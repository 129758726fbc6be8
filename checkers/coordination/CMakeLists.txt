faultline_component(coordination DEPS checkers base PRIVATE_LIBS fmt::fmt)
