faultline_component(zookeeper_system
  SUBFOLDERS . workloads
  COLD system.cc spec.cc explainer.cc decoder.cc script_player.cc program_servers.cc
    external_ensemble.cc real_ensemble.cc step_kinds.cc
  WARM
  ALONE built_in_scenarios.cc script_files.cc
  DEPS harness programs real campaign coordination linearizability quorum_monitors zookeeper_server
    zookeeper_client
  PRIVATE_LIBS fmt::fmt)
faultline_embed_scenarios(zookeeper_scenarios zookeeper/)
faultline_embed_scripts(zookeeper_scripts)
