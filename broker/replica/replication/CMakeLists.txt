faultline_component(replication broker/replica/replication DEPS broker_catalog base)
