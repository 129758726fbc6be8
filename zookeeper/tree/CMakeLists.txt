faultline_component(zookeeper_tree
  DEPS zookeeper_protocol zookeeper_catalog codec base
  PRIVATE_LIBS fmt::fmt PkgConfig::nettle ZLIB::ZLIB)
