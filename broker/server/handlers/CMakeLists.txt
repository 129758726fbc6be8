faultline_component(handlers
  SUBFOLDERS . admin sessions settings share transactions quotas
  WARM admin settings share transactions quotas
  DEPS node client quota fetch_cache)
