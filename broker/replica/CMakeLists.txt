faultline_component(replica broker/replica SUBFOLDERS . repair
  DEPS config controller metadata replication log protocol codec runtime base)
