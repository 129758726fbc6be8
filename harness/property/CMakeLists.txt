faultline_component(property property DEPS campaign capture kafka sim)
