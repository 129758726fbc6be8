faultline_component(config SUBFOLDERS . startup
  COLD startup/*.cc budgets.cc kafka_keys.cc security_settings.cc stored_keys.cc
  DEPS metadata base)
