faultline_component(property property DEPS campaign capture trial sim)
