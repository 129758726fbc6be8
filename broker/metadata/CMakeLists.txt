faultline_component(metadata DEPS acl codec protocol base replication LIBS fmt::fmt)
