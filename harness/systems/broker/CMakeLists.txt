faultline_component(broker_system
  SUBFOLDERS . cluster faults liveness monitors explain property
  COLD system.cc monitors/file_monitor.cc cluster/real_brokers.cc explain/*.cc property/*.cc
  WARM faults
  ALONE built_in_scenarios.cc
  DEPS kafka campaign property quorum_monitors broker_disks log node server share capture html
    formats process real
  PRIVATE_LIBS fmt::fmt re2::re2)

faultline_embed_scenarios(kafka_scenarios "" EXCEPT "(procedures|zookeeper)/")
