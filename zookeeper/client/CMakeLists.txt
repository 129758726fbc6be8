faultline_component(zookeeper_client zookeeper/client DEPS zookeeper_protocol runtime codec base)
