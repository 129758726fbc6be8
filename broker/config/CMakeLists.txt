faultline_component(config DEPS metadata base)
