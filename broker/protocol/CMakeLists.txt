faultline_component(protocol SUBFOLDERS . messages DEPS codec base LIBS fmt::fmt
  PRIVATE_LIBS ZLIB::ZLIB Snappy::snappy PkgConfig::lz4 PkgConfig::zstd)
