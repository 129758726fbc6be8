faultline_component(quorum_catalog DEPS base)
