faultline_component(property property DEPS campaign trial sim)
