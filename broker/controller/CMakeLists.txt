faultline_component(controller
  WARM
  HOT controller.cc election.cc liveness.cc sessions.cc
  DEPS sasl base protocol replication metadata
  LIBS fmt::fmt)
