faultline_component(client
  SUBFOLDERS . admin consumer producer
  COLD admin/*.cc security.cc connection_login.cc responder.cc
  DEPS acl sasl web tls fetch_cache broker_catalog runtime protocol base
  LIBS fmt::fmt)
