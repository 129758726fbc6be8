faultline_component(application harness/programs/application
  SUBFOLDERS . findings kafka plan protocols records dependencies COLD
  DEPS programs kafka sasl tls zookeeper_server
  PRIVATE_LIBS fmt::fmt re2::re2 Boost::headers)
# ZooKeeper's names would meet Kafka's, and Boost.Beast is slow to compile.
set_source_files_properties(dependencies/zookeeper_server.cc protocols/http_reader.cc
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

faultline_fuzzer(program_bytes ${PROJECT_SOURCE_DIR}/tests/fuzz/program_bytes.cc
  DEPS application
  SEEDS fuzz/protocol_requests)
faultline_fuzzer(scenario_toml ${PROJECT_SOURCE_DIR}/tests/fuzz/scenario_toml.cc DEPS application)
