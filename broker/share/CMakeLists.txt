faultline_component(share
  COLD dead_letters.cc
  DEPS share_delivery coordinator replica config client runtime
  PRIVATE_LIBS fmt::fmt)
