faultline_component(sim sim SUBFOLDERS . disk network DEPS runtime base)
add_subdirectory(process)
add_subdirectory(proxy)
