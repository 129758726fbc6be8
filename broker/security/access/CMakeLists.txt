faultline_component(access broker/security/access
  COLD *_rules.cc refused.cc
  DEPS acl metadata client protocol runtime base)
