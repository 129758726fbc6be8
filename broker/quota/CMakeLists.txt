faultline_component(quota
  COLD entities.cc address.cc
  WARM
  DEPS base protocol metadata
  LIBS fmt::fmt)
