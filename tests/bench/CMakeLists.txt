# The benchmarks are a program of their own. It starts the brokers that it measures with the program
# `faultline`.
file(GLOB sources CONFIGURE_DEPENDS *.cc)
add_executable(faultline_bench ${sources})
target_link_libraries(faultline_bench
  PRIVATE nlohmann_json::nlohmann_json fmt::fmt faultline::broker_system faultline::group
    faultline::client faultline::asio faultline::linearizability faultline::isolation
    faultline::messaging faultline::reports ${FAULTLINE_MALLOC})
faultline_compile(faultline_bench hot)

# A user of the installed libraries, which `./dev bench breadth` times like a command.
add_executable(faultline_property_bench breadth/property_bench.cc)
target_link_libraries(faultline_property_bench
  PRIVATE fmt::fmt faultline::broker_system faultline::property ${FAULTLINE_MALLOC})
faultline_compile(faultline_property_bench cold)
