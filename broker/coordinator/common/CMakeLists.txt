faultline_component(coordinator_common
  DEPS metadata protocol base
  PRIVATE_LIBS Boost::headers)
