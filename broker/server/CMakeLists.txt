faultline_component(server broker/server DEPS handlers group_handlers node client quorum_wire sasl web)
