faultline_component(acl WARM DEPS protocol codec base)
