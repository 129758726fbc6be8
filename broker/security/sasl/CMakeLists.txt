faultline_component(sasl broker/security/sasl COLD DEPS broker_catalog base
  PRIVATE_LIBS PkgConfig::nettle OpenSSL::Crypto nlohmann_json::nlohmann_json fmt::fmt)
faultline_fuzzer(sasl_tokens ${PROJECT_SOURCE_DIR}/tests/fuzz/sasl_tokens.cc DEPS sasl)
