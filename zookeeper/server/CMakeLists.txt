faultline_component(zookeeper_server
  SUBFOLDERS . peers
  COLD config.cc directory.cc memory_limit.cc metric_list.cc next_start.cc run_server.cc
    unapplied_keys.cc
  DEPS zookeeper_tree zookeeper_protocol zookeeper_catalog quorum_node reserve tls monitor runtime
    codec base
  PRIVATE_LIBS fmt::fmt PkgConfig::nettle)
