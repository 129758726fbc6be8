faultline_component(client broker/client SUBFOLDERS . admin consumer producer COLD admin/*.cc
  DEPS broker_catalog runtime protocol base LIBS fmt::fmt)
