faultline_component(monitor monitor
  COLD endpoint.cc http.cc
  DEPS runtime base
  PRIVATE_LIBS Boost::headers)
faultline_fuzzer(http_request ${PROJECT_SOURCE_DIR}/tests/fuzz/http_request.cc DEPS monitor)
