faultline_component(capture reports/capture COLD DEPS page sim base PRIVATE_LIBS fmt::fmt)
