faultline_component(client broker/client DEPS broker_catalog runtime protocol base LIBS fmt::fmt)
