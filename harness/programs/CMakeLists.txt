faultline_component(programs harness/programs COLD DEPS harness process PRIVATE_LIBS fmt::fmt PkgConfig::re2)
