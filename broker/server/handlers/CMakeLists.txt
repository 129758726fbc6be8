faultline_component(handlers
  SUBFOLDERS . sessions settings share transactions quotas
  WARM a*.cc create*.cc de*.cc find*.cc init*.cc list*.cc metadata.cc offset*.cc update*.cc
    quotas/*.cc settings/*.cc share/*.cc transactions/*.cc
  DEPS node client quota fetch_cache)
