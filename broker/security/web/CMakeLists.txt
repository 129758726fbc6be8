faultline_component(web broker/security/web COLD DEPS tls runtime base PRIVATE_LIBS fmt::fmt)
