faultline_component(replica broker/replica SUBFOLDERS . repair
  DEPS fetch_cache config controller metadata replication log protocol codec runtime base)
