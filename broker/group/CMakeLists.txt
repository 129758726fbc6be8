faultline_component(group broker/group DEPS machine config metadata protocol codec base LIBS fmt::fmt)
