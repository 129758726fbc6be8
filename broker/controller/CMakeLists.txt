faultline_component(controller broker/controller
  COLD move_plan.cc
  DEPS sasl base protocol replication metadata
  LIBS fmt::fmt)
