faultline_component(quorum_store quorum/store
  DEPS raft quorum_wire codec runtime base
  LIBS fmt::fmt)
faultline_fuzzer(quorum_log ${PROJECT_SOURCE_DIR}/tests/fuzz/quorum_log.cc DEPS quorum_store)
