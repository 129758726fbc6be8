faultline_component(coordinator broker/coordinator DEPS machine txn replica config client runtime)
