# Its time goes to the kernel, so it is not worth optimising.
faultline_component(process sim/process COLD DEPS runtime base PRIVATE_LIBS PkgConfig::seccomp fmt::fmt)
