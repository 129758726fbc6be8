faultline_component(zookeeper_protocol DEPS codec base PRIVATE_LIBS fmt::fmt)
