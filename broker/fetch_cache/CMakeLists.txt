faultline_component(fetch_cache DEPS broker_catalog base)
