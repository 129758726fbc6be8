faultline_component(node
  WARM clean_shutdown.cc clock_file.cc data_directory.cc first_users.cc format.cc
    further_directories.cc listener_tls.cc loggers.cc partition_ends.cc tls_check.cc
  DEPS coordinator share replica config controller_service controller quorum_node quorum_store
    quorum_wire raft client runtime protocol metadata replication log reserve tls codec monitor
  PRIVATE_LIBS PkgConfig::nettle)
