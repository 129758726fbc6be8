faultline_component(replication broker/replica/rules DEPS base)
