faultline_component(broker_monitor broker/monitor
  COLD monitor.cc cluster_reporter.cc node_metrics.cc advertised_addresses.cc next_start.cc
  DEPS node monitor
  PRIVATE_LIBS fmt::fmt)
