faultline_component(replica
  SUBFOLDERS . folders repair
  WARM folders repair
  HOT folders/log_folders.cc repair/durable_extents.cc
  DEPS fetch_cache config controller metadata replication log protocol raft codec runtime base)
