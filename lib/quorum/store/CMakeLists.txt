faultline_component(quorum_store
  DEPS raft quorum_wire codec runtime base
  LIBS fmt::fmt)
