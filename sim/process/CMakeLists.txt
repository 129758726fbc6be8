faultline_component(process
  SUBFOLDERS . calls container copies files network tracing
  WARM container
  DEPS runtime base
  PRIVATE_LIBS PkgConfig::seccomp fmt::fmt)
