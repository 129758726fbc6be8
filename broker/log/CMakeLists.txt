faultline_component(log
  SUBFOLDERS . segment checkpoint recovery compaction
  WARM take_back.cc truncate.cc compaction/*.cc recovery/damaged*.cc recovery/repair*.cc
  DEPS reserve runtime codec protocol replication compaction base
  LIBS fmt::fmt)
