faultline_component(handlers broker/server/handlers SUBFOLDERS . sessions transactions quotas DEPS node client quota fetch_cache)
