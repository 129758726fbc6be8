faultline_component(capture reports/capture DEPS page sim base PRIVATE_LIBS fmt::fmt)
