faultline_component(handlers
  SUBFOLDERS . admin sessions settings share transactions quotas
  WARM admin settings transactions quotas
  HOT quotas/broker_quotas.cc quotas/consumer_quota.cc
  DEPS node client quota fetch_cache)
