faultline_component(quorum_catalog quorum/catalog DEPS base)
