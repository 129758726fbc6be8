faultline_component(access
  COLD *_rules.cc refused.cc
  WARM
  DEPS acl metadata client protocol runtime base)
