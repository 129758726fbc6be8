faultline_component(real COLD DEPS harness campaign process proxy PRIVATE_LIBS fmt::fmt)
