faultline_component(protocol broker/protocol SUBFOLDERS . messages DEPS codec base LIBS fmt::fmt
  PRIVATE_LIBS ZLIB::ZLIB Snappy::snappy PkgConfig::lz4 PkgConfig::zstd)
faultline_fuzzer(protocol_requests ${PROJECT_SOURCE_DIR}/tests/fuzz/protocol_requests.cc
  DEPS protocol)
faultline_fuzzer(record_batch ${PROJECT_SOURCE_DIR}/tests/fuzz/record_batch.cc DEPS protocol)
