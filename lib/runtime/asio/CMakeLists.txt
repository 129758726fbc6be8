if(io_uring IN_LIST FAULTLINE_WITH)
  set(uring PkgConfig::uring)
  set_property(SOURCE reactor_uring.cc DIRECTORY ${PROJECT_SOURCE_DIR} PROPERTY
    COMPILE_DEFINITIONS BOOST_ASIO_HAS_IO_URING BOOST_ASIO_DISABLE_EPOLL asio=asio_uring)
endif()
faultline_component(asio ALONE reactor_uring.cc
  DEPS runtime base
  LIBS Boost::headers Threads::Threads
  PRIVATE_LIBS ${uring})
