faultline_component(health broker/health COLD DEPS client replication PRIVATE_LIBS fmt::fmt)
