faultline_component(kafka harness/systems/kafka SUBFOLDERS . workloads monitors explain
  DEPS harness campaign invariants log_checker protocol log client node server capture page reports formats checkers
  PRIVATE_LIBS fmt::fmt)
# It includes the codec's definitions, with which its neighbours would compile the codec of every Kafka message once more.
set_source_files_properties(explain/quorum_content.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
