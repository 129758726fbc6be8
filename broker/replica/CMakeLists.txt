faultline_component(replica
  SUBFOLDERS . folders repair
  WARM folders repair
  DEPS fetch_cache config controller metadata replication log protocol raft codec runtime base)
