faultline_component(server
  COLD first_topics.cc run_container.cc sasl_listener.cc
  DEPS handlers group_handlers broker_monitor founding node client quorum_wire sasl web)
