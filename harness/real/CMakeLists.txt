faultline_component(real COLD DEPS harness process proxy PRIVATE_LIBS fmt::fmt)
