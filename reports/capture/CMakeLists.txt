faultline_component(capture COLD DEPS html sim base PRIVATE_LIBS fmt::fmt)
