faultline_component(base SUBFOLDERS . json linking names settings LIBS fmt::fmt
  PRIVATE_LIBS PkgConfig::isal re2::re2)
