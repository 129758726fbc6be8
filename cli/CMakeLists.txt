# The commands of the harness are a library, so that a program which tests a system of its own has
# them too.
faultline_component(commands cli SUBFOLDERS common testing COLD
  DEPS campaign real reports html base
  PRIVATE_LIBS CLI11::CLI11)

# The program. Its sources include each other's headers as cli/NAME/NAME.h, through an include root
# like any component's.
set(root ${CMAKE_BINARY_DIR}/roots/faultline_program)
file(MAKE_DIRECTORY ${root})
file(CREATE_LINK ${CMAKE_CURRENT_SOURCE_DIR} ${root}/cli SYMBOLIC)

file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cc)
list(FILTER sources EXCLUDE REGEX "/cli/(common|testing)/[^/]*$")

file(CREATE_LINK ${PROJECT_SOURCE_DIR}/app ${root}/app SYMBOLIC)
file(GLOB_RECURSE app_sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/app/cli/*.cc)
list(REMOVE_ITEM sources ${CMAKE_CURRENT_SOURCE_DIR}/main.cc)

add_executable(faultline ${sources} ${app_sources})
# Its names of ZooKeeper's wire would meet those of Kafka's.
set_source_files_properties(zookeeper/znode.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
target_include_directories(faultline PRIVATE ${root})
target_compile_definitions(faultline PRIVATE FAULTLINE_VERSION="${PROJECT_VERSION}"
  FAULTLINE_LIGHT=$<IF:$<BOOL:${FAULTLINE_LIGHT}>,true,false>)
target_link_libraries(faultline
  PRIVATE faultline_warnings CLI11::CLI11 nlohmann_json::nlohmann_json fmt::fmt re2::re2
    faultline::commands
    faultline::kafka faultline::assess faultline::verify faultline::formats faultline::log_checker
    faultline::linearizability faultline::isolation faultline::messaging faultline::server
    faultline::health faultline::client faultline::asio faultline::zookeeper_system
    faultline::programs_system faultline::application faultline::app_init
    faultline::admin faultline::operations faultline::proxy)
faultline_compile(faultline cold)
# The loader resolves all symbols at the start and makes their table read-only, so that a stray
# write cannot redirect a call.
target_link_options(faultline PRIVATE LINKER:-z,relro,-z,now)
# The Debian package depends on each library that the program names.
target_link_options(faultline PRIVATE LINKER:--as-needed)
if(NOT FAULTLINE_SANITIZE AND NOT FAULTLINE_TSAN)  # they bring their own malloc
  target_link_libraries(faultline PRIVATE PkgConfig::jemalloc)
endif()
