faultline_component(acl broker/security/acl DEPS protocol codec base)
