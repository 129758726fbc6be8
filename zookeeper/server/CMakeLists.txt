faultline_component(zookeeper_server
  SUBFOLDERS . peers
  DEPS zookeeper_tree zookeeper_protocol zookeeper_catalog quorum_node reserve tls monitor runtime
    codec base
  PRIVATE_LIBS fmt::fmt PkgConfig::nettle)
