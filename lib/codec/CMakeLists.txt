faultline_component(codec codec DEPS base LIBS fmt::fmt)
