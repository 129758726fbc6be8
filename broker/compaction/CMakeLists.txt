faultline_component(compaction
  DEPS protocol replication codec base
  PRIVATE_LIBS PkgConfig::nettle)
