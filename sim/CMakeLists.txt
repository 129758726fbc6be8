faultline_component(sim sim DEPS runtime base)
add_subdirectory(process)
