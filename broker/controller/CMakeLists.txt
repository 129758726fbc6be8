faultline_component(controller broker/controller DEPS sasl base protocol replication metadata LIBS fmt::fmt)
