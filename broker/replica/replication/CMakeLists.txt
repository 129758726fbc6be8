faultline_component(replication DEPS broker_catalog base)
