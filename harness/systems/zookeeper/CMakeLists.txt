faultline_component(zookeeper_system harness/systems/zookeeper
  COLD system.cc spec.cc explainer.cc decoder.cc script_player.cc program_servers.cc
    external_ensemble.cc real_ensemble.cc
  DEPS harness programs real campaign coordination linearizability quorum_monitors zookeeper_server
    zookeeper_client
  PRIVATE_LIBS fmt::fmt)
faultline_built_in_scenarios(system.cc zookeeper/)
faultline_built_in_scripts(script_files.cc)
