faultline_component(handlers broker/server/handlers SUBFOLDERS . transactions DEPS node client)
