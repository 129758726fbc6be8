faultline_component(handlers
  SUBFOLDERS . admin sessions settings share transactions quotas
  WARM admin/*.cc find*.cc init*.cc list*.cc metadata.cc offset*.cc authorization.cc
    quotas/*.cc settings/*.cc share/*.cc transactions/*.cc
  DEPS node client quota fetch_cache)
