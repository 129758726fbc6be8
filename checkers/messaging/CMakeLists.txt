faultline_component(messaging DEPS checkers base PRIVATE_LIBS fmt::fmt)
