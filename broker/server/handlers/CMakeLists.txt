faultline_component(handlers broker/server/handlers
  SUBFOLDERS . sessions settings transactions quotas
  DEPS node client quota fetch_cache)
