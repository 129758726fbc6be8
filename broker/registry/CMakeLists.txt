faultline_component(registry COLD DEPS server founding zookeeper_client PRIVATE_LIBS fmt::fmt)
