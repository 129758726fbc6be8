faultline_component(replica
  SUBFOLDERS . folders repair
  WARM find_logs.cc *_directories.cc partition_compact.cc record_search.cc cleaner.cc folders/*.cc
    repair/peer*.cc repair/re*.cc repair/salvage.cc
  DEPS fetch_cache config controller metadata replication log protocol raft codec runtime base)
