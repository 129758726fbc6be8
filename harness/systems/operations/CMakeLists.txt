faultline_component(operations COLD ALONE built_in_scenarios.cc
  DEPS harness broker_disks admin health client registry zookeeper_server zookeeper_client
    zookeeper_health
  PRIVATE_LIBS fmt::fmt)
faultline_embed_scenarios(operations_scenarios procedures/)
