# The benchmarks are a program of their own. It starts the brokers that it measures with the program
# `faultline`.
set(root ${CMAKE_BINARY_DIR}/roots/faultline_bench)
file(MAKE_DIRECTORY ${root}/tests)
file(CREATE_LINK ${CMAKE_CURRENT_SOURCE_DIR} ${root}/tests/bench SYMBOLIC)

file(GLOB sources CONFIGURE_DEPENDS *.cc)
add_executable(faultline_bench ${sources})
target_include_directories(faultline_bench PRIVATE ${root})
target_link_libraries(faultline_bench
  PRIVATE faultline_warnings nlohmann_json::nlohmann_json fmt::fmt faultline::kafka faultline::group
    faultline::client faultline::asio faultline::linearizability faultline::isolation
    faultline::messaging faultline::reports)
faultline_compile(faultline_bench hot)
if(NOT FAULTLINE_SANITIZE AND NOT FAULTLINE_TSAN)  # the malloc of the program that users have
  target_link_libraries(faultline_bench PRIVATE PkgConfig::jemalloc)
endif()
