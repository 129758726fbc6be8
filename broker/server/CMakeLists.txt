faultline_component(server broker/server
  DEPS handlers group_handlers broker_monitor node client quorum_wire sasl web)
