faultline_component(quorum_auth quorum/auth DEPS runtime base PRIVATE_LIBS PkgConfig::nettle)
