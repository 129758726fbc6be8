faultline_component(codec DEPS base LIBS fmt::fmt)
