faultline_component(zookeeper_catalog zookeeper/catalog DEPS base)
