faultline_component(log
  SUBFOLDERS . segment checkpoint recovery compaction summary
  WARM recovery
  HOT recovery/bad_batch.cc recovery/log_files.cc recovery/recovery.cc
  DEPS reserve runtime codec protocol replication compaction base
  LIBS fmt::fmt)
