faultline_component(asio runtime/asio
  DEPS runtime base
  LIBS Boost::headers Threads::Threads
  PRIVATE_LIBS PkgConfig::uring)
set_source_files_properties(reactor_uring.cc PROPERTIES
  COMPILE_DEFINITIONS "BOOST_ASIO_HAS_IO_URING;BOOST_ASIO_DISABLE_EPOLL;asio=asio_uring")
