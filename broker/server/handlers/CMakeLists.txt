faultline_component(handlers broker/server/handlers SUBFOLDERS . transactions quotas DEPS node client quota)
