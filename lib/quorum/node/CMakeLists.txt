faultline_component(quorum_node
  DEPS quorum_auth quorum_store quorum_wire raft codec runtime base
  LIBS fmt::fmt)
