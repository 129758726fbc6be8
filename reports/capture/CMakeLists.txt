faultline_component(capture DEPS html sim base PRIVATE_LIBS fmt::fmt)
