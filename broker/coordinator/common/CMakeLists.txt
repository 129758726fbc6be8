faultline_component(coordinator_common broker/coordinator/common DEPS metadata protocol base)
