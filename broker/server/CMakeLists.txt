faultline_component(server
  COLD run_container.cc
  DEPS handlers group_handlers broker_monitor founding node client quorum_wire sasl web)
