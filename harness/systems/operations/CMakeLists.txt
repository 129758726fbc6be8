faultline_component(operations harness/systems/operations COLD
  DEPS harness broker_disks admin health client server zookeeper_server zookeeper_client
    zookeeper_health
  PRIVATE_LIBS fmt::fmt)
faultline_built_in_scenarios(system.cc procedures/)
# Their names of ZooKeeper's wire would meet those of Kafka's.
set_source_files_properties(zookeeper_service.cc zookeeper_settings.cc
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
