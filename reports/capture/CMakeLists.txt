faultline_component(capture reports/capture COLD DEPS html sim base PRIVATE_LIBS fmt::fmt)
