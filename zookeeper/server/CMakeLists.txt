faultline_component(zookeeper_server
  WARM admin_log.cc config.cc directory.cc founding.cc four_letter_words.cc member_files.cc
    metric_list.cc next_start.cc peer_port.cc run_server.cc server_monitor.cc store_check.cc
  DEPS zookeeper_tree zookeeper_protocol zookeeper_catalog quorum_node reserve tls monitor runtime
    codec base
  PRIVATE_LIBS fmt::fmt PkgConfig::nettle)
