faultline_component(quorum_auth DEPS runtime base PRIVATE_LIBS PkgConfig::nettle)
