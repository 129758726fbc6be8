faultline_component(runtime runtime DEPS base LIBS Boost::context)
