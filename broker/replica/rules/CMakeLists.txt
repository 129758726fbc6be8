faultline_component(replication broker/replica/rules DEPS broker_catalog base)
