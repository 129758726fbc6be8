faultline_component(sasl COLD DEPS broker_catalog base
  PRIVATE_LIBS PkgConfig::nettle OpenSSL::Crypto nlohmann_json::nlohmann_json fmt::fmt)
