faultline_component(zookeeper_tree zookeeper/tree
  DEPS zookeeper_protocol zookeeper_catalog codec base
  PRIVATE_LIBS fmt::fmt PkgConfig::nettle ZLIB::ZLIB)
faultline_fuzzer(zookeeper_requests ${PROJECT_SOURCE_DIR}/tests/fuzz/zookeeper_requests.cc
  DEPS zookeeper_tree)
faultline_fuzzer(zookeeper_import ${PROJECT_SOURCE_DIR}/tests/fuzz/zookeeper_import.cc
  DEPS zookeeper_tree
  LIBS ZLIB::ZLIB
  SEEDS zookeeper/version-2)
