faultline_component(monitor
  COLD endpoint.cc http.cc
  DEPS runtime base
  PRIVATE_LIBS Boost::headers)
