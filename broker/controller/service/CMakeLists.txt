faultline_component(controller_service
  WARM
  HOT controller_*.cc metadata_log.cc
  DEPS access config quorum_node quorum_wire raft controller quota metadata client protocol runtime
    base
  LIBS fmt::fmt)
