faultline_component(log
  SUBFOLDERS . segment checkpoint recovery compaction summary
  DEPS reserve runtime codec protocol replication compaction base
  LIBS fmt::fmt)
