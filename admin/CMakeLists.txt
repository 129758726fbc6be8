faultline_component(admin admin COLD DEPS client controller health PRIVATE_LIBS fmt::fmt)
