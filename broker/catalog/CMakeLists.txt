faultline_component(broker_catalog broker/catalog DEPS quorum_catalog base)
