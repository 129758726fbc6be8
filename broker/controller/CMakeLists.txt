faultline_component(controller
  COLD move_plan.cc
  WARM
  DEPS sasl base protocol replication metadata
  LIBS fmt::fmt)
