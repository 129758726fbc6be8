faultline_component(property harness/property COLD DEPS campaign)
