# What the systems on the quorum have in common.
faultline_component(quorum_monitors COLD quorum_content.cc
  DEPS harness invariants html quorum_node quorum_store quorum_wire raft codec
  PRIVATE_LIBS fmt::fmt)
