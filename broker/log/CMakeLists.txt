faultline_component(log broker/log SUBFOLDERS . segment checkpoint recovery compaction
  DEPS reserve runtime codec protocol replication compaction base LIBS fmt::fmt)
faultline_fuzzer(log_recovery ${PROJECT_SOURCE_DIR}/tests/fuzz/log_recovery.cc DEPS log)
if(TARGET fuzz_log_recovery)
  # the scripted disk
  target_include_directories(fuzz_log_recovery PRIVATE ${PROJECT_SOURCE_DIR}/tests/unit/broker/log)
endif()
faultline_fuzzer(producer_checkpoint ${PROJECT_SOURCE_DIR}/tests/fuzz/producer_checkpoint.cc
  DEPS log)
faultline_fuzzer(compaction ${PROJECT_SOURCE_DIR}/tests/fuzz/compaction.cc DEPS log)
