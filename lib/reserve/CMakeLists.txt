faultline_component(reserve reserve DEPS runtime base)
