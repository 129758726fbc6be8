faultline_component(zookeeper_protocol zookeeper/protocol DEPS codec base PRIVATE_LIBS fmt::fmt)
