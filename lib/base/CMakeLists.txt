faultline_component(base base LIBS Boost::headers fmt::fmt PRIVATE_LIBS PkgConfig::isal PkgConfig::re2)
