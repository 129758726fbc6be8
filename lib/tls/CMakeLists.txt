faultline_component(tls
  COLD authority.cc context.cc fitness.cc handshake.cc jks.cc key_store.cc library.cc names.cc
    principal_rules.cc settings.cc suites.cc
  DEPS runtime base
  PRIVATE_LIBS OpenSSL::SSL OpenSSL::Crypto)
