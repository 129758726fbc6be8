faultline_component(property harness/property DEPS campaign)
