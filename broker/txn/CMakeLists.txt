faultline_component(txn broker/txn DEPS machine metadata protocol codec base LIBS fmt::fmt)
faultline_fuzzer(transaction_record ${PROJECT_SOURCE_DIR}/fuzz/transaction_record.cc DEPS txn)
