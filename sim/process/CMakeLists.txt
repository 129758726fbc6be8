faultline_component(process sim/process SUBFOLDERS . calls container copies files network tracing
  DEPS runtime base PRIVATE_LIBS PkgConfig::seccomp fmt::fmt)
