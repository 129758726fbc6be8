faultline_component(chronicle trial/chronicle DEPS trial)
