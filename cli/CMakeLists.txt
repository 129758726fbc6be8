# The program. Its sources include each other's headers as cli/x.h, through an include root of its own like any component's.
file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cc)
set(root ${CMAKE_BINARY_DIR}/roots/faultline_program)
file(MAKE_DIRECTORY ${root})
file(CREATE_LINK ${CMAKE_CURRENT_SOURCE_DIR} ${root}/cli SYMBOLIC)

add_executable(faultline ${sources})
target_include_directories(faultline PRIVATE ${root})
target_compile_definitions(faultline PRIVATE FAULTLINE_VERSION="${PROJECT_VERSION}")
target_link_libraries(faultline PRIVATE faultline_warnings CLI11::CLI11 nlohmann_json::nlohmann_json fmt::fmt
  faultline::campaign faultline::kafka faultline::reports faultline::formats faultline::log_checker faultline::linearizability faultline::isolation faultline::server faultline::client faultline::asio faultline::bench)
faultline_precompile(faultline)
if(NOT FAULTLINE_SANITIZE AND NOT FAULTLINE_TSAN)  # they bring their own malloc
  target_link_libraries(faultline PRIVATE PkgConfig::jemalloc)
endif()
