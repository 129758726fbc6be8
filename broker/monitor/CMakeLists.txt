faultline_component(broker_monitor
  COLD monitor.cc cluster_reporter.cc node_metrics.cc advertised_addresses.cc next_start.cc
    share_metrics.cc
  WARM
  DEPS node monitor
  PRIVATE_LIBS fmt::fmt)
