faultline_component(transaction broker/coordinator/transaction
  DEPS coordinator_common metadata protocol codec base
  LIBS fmt::fmt)
faultline_fuzzer(transaction_record ${PROJECT_SOURCE_DIR}/tests/fuzz/transaction_record.cc
  DEPS transaction)
