# Only Kafka's protocol. DEPS has none of the broker's insides, such as log, replica or node.
faultline_component(kafka
  SUBFOLDERS . cluster topics spec clients workloads scripts shares steps actions odd
  COLD system.cc cluster/*.cc workloads/access_load.cc workloads/conformance*.cc scripts/*.cc
    spec/checks.cc spec/sampling.cc spec/group_checks.cc spec/hunting.cc spec/keys.cc
    spec/difference*.cc spec/exposure.cc steps/*.cc spec/actions.cc actions/operator_actions.cc
    spec/setting_*.cc spec/shrinking.cc shares/share_setup.cc shares/share_observer.cc
    omissions.cc missing_work.cc workloads/admins.cc workloads/consumers.cc workloads/groups.cc
    workloads/producers.cc workloads/share_groups.cc workloads/timed_actions.cc error_*.cc
    spec/size_checks.cc workloads/final_checks.cc workloads/group_watch.cc
    clients/member_changes.cc odd/*.cc
  ALONE scripts/files.cc
  DEPS harness invariants log_checker share_checker protocol client config
    reports checkers programs
  PRIVATE_LIBS fmt::fmt re2::re2)

faultline_embed_scripts(kafka_scripts)
