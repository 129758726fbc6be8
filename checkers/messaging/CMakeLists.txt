faultline_component(messaging checkers/messaging DEPS checkers base PRIVATE_LIBS fmt::fmt)
