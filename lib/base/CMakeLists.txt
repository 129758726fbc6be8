faultline_component(base base LIBS fmt::fmt PRIVATE_LIBS PkgConfig::isal re2::re2)
