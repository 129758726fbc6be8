faultline_component(server
  COLD run_container.cc
  WARM first_topics.cc login*.cc run_broker.cc sasl_listener.cc
  DEPS handlers group_handlers broker_monitor founding node client quorum_wire sasl web)
