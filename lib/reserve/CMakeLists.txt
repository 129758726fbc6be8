faultline_component(reserve DEPS runtime base)
