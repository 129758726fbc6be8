faultline_component(sim SUBFOLDERS . disk network DEPS runtime base)
