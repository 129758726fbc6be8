faultline_component(proxy WARM DEPS sim process runtime base PRIVATE_LIBS fmt::fmt)
