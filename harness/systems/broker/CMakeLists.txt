faultline_component(broker_system
  SUBFOLDERS . cluster faults liveness monitors monitors/coordinators monitors/logs
    monitors/metadata explain property
  COLD system.cc monitors/logs/file_monitor.cc cluster/real_brokers.cc property/*.cc
    explain/loss_steps.cc explain/property_plot.cc explain/quorum_events.cc explain/report_panels.cc
    explain/server_log.cc explain/transaction_*.cc explain/violations.cc
  WARM faults liveness
  ALONE built_in_scenarios.cc
  DEPS kafka campaign property quorum_monitors broker_disks log node server share capture html
    formats process real
  PRIVATE_LIBS fmt::fmt re2::re2)

faultline_embed_scenarios(kafka_scenarios "" EXCEPT "(procedures|zookeeper)/")
