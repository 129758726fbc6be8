faultline_component(web COLD DEPS tls runtime base PRIVATE_LIBS fmt::fmt)
