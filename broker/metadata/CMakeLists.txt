faultline_component(metadata broker/metadata DEPS acl codec protocol base replication LIBS fmt::fmt)
faultline_fuzzer(metadata_records ${PROJECT_SOURCE_DIR}/tests/fuzz/metadata_records.cc
  DEPS metadata)
