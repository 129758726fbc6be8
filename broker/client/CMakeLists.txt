faultline_component(client broker/client SUBFOLDERS . admin consumer producer
  DEPS broker_catalog runtime protocol base LIBS fmt::fmt)
