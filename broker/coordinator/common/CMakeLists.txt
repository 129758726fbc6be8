faultline_component(coordinator_common broker/coordinator/common
  DEPS metadata protocol base
  PRIVATE_LIBS Boost::headers)
