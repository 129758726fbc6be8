faultline_component(compaction broker/compaction
  DEPS protocol replication codec base
  PRIVATE_LIBS PkgConfig::nettle)
