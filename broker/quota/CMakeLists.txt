faultline_component(quota broker/quota
  COLD entities.cc address.cc
  DEPS base protocol metadata
  LIBS fmt::fmt)
faultline_fuzzer(client_quotas ${PROJECT_SOURCE_DIR}/tests/fuzz/client_quotas.cc DEPS quota)
