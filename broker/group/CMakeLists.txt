faultline_component(group broker/group DEPS machine config metadata protocol codec base LIBS fmt::fmt)
faultline_fuzzer(group_records ${PROJECT_SOURCE_DIR}/fuzz/group_records.cc DEPS group)
