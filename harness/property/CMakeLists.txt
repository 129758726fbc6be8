faultline_component(property COLD DEPS campaign)
