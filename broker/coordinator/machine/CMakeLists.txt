faultline_component(machine broker/coordinator/machine DEPS metadata protocol base)
