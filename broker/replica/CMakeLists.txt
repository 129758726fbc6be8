faultline_component(replica broker/replica SUBFOLDERS . folders repair
  DEPS fetch_cache config controller metadata replication log protocol raft codec runtime base)
faultline_fuzzer(log_inventory ${PROJECT_SOURCE_DIR}/tests/fuzz/log_inventory.cc DEPS replica)
