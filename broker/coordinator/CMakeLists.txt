faultline_component(coordinator broker/coordinator DEPS machine group transaction replica config client runtime)
