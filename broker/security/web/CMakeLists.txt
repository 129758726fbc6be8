faultline_component(web broker/security/web COLD DEPS runtime base PRIVATE_LIBS fmt::fmt)
