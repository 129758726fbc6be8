faultline_component(coordinator broker/coordinator DEPS machine replica config client runtime)
