faultline_component(process sim/process DEPS runtime base PRIVATE_LIBS PkgConfig::seccomp fmt::fmt)
