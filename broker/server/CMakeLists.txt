faultline_component(server
  WARM login*.cc run_broker.cc sasl_listener.cc
  DEPS handlers group_handlers broker_monitor node client quorum_wire sasl web)
