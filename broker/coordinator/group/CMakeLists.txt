faultline_component(group broker/coordinator/group
  DEPS coordinator_common config metadata protocol codec base
  LIBS fmt::fmt)
faultline_fuzzer(group_records ${PROJECT_SOURCE_DIR}/tests/fuzz/group_records.cc DEPS group)
