faultline_component(runtime DEPS base LIBS Boost::context)
