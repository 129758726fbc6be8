faultline_component(property harness/property DEPS campaign capture kafka sim)
