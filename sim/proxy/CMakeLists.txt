faultline_component(proxy sim/proxy DEPS sim process runtime base PRIVATE_LIBS fmt::fmt)
