faultline_component(coordinator broker/coordinator DEPS machine group txn replica config client runtime)
