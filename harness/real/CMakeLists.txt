faultline_component(real harness/real COLD DEPS harness process proxy PRIVATE_LIBS fmt::fmt)
