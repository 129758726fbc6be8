faultline_component(process
  SUBFOLDERS . calls container copies files network tracing
  WARM container/*.cc
  DEPS runtime base
  PRIVATE_LIBS PkgConfig::seccomp fmt::fmt)
