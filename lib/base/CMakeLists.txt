faultline_component(base LIBS fmt::fmt PRIVATE_LIBS PkgConfig::isal re2::re2)
