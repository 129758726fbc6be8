faultline_component(broker_monitor broker/monitor
  COLD monitor.cc cluster_reporter.cc node_metrics.cc
  DEPS node monitor
  PRIVATE_LIBS fmt::fmt)
