faultline_component(node
  COLD awaited_replicas.cc first_users.cc format.cc further_directories.cc loggers.cc
    partition_ends.cc share_lags.cc tls_check.cc
  DEPS coordinator share replica config controller_service controller quorum_node quorum_store
    quorum_wire raft client runtime protocol metadata replication log reserve tls codec monitor
  PRIVATE_LIBS PkgConfig::nettle fmt::fmt)
