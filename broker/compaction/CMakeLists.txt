faultline_component(compaction
  WARM
  DEPS protocol replication codec base
  PRIVATE_LIBS PkgConfig::nettle)
