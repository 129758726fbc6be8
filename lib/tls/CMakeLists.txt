faultline_component(tls tls
  COLD authority.cc context.cc fitness.cc handshake.cc key_store.cc library.cc names.cc
    principal_rules.cc settings.cc
  DEPS runtime base
  PRIVATE_LIBS OpenSSL::SSL OpenSSL::Crypto)
faultline_fuzzer(tls_handshake ${PROJECT_SOURCE_DIR}/tests/fuzz/tls_handshake.cc DEPS tls sim)
