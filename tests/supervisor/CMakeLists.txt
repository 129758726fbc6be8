add_executable(supervise EXCLUDE_FROM_ALL supervise.cc)
target_link_libraries(supervise PRIVATE faultline::process faultline::sim)
faultline_compile(supervise cold)
