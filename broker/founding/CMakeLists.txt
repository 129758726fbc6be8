faultline_component(founding COLD DEPS node PRIVATE_LIBS fmt::fmt)
