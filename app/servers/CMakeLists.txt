# Each server is a folder and a line. Its sources define `const ServerKind& FOLDER_kind()`. The
# faults of an earlier server's requests are planned first.
macro(app_server FOLDER)
  cmake_parse_arguments(ARG "" "" "DEPS;LIBS" ${ARGN})
  list(APPEND folders ${FOLDER})
  list(APPEND deps ${ARG_DEPS})
  list(APPEND libs ${ARG_LIBS})
endmacro()

app_server(postgres)
app_server(mariadb)
app_server(s3)
app_server(http)
app_server(opensearch)
app_server(mongodb LIBS PkgConfig::bson)
app_server(redis LIBS PkgConfig::hiredis PkgConfig::nettle)
app_server(tcp)
app_server(rabbitmq LIBS PkgConfig::rabbitmq)
app_server(nats LIBS PkgConfig::nats PkgConfig::nettle)
app_server(schema-registry)
app_server(zookeeper DEPS zookeeper_server)
app_server(kafka DEPS kafka)

string(REGEX REPLACE "([^;]+);?" "FAULTLINE_SERVER(\\1_kind)\n" rows "${folders}")
string(REPLACE "-" "_" rows "${rows}")
file(CONFIGURE OUTPUT generated/servers.inc CONTENT "@rows@" @ONLY)
file(GLOB presets CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} */server.toml)
faultline_embed(registry.cc presets ${CMAKE_CURRENT_SOURCE_DIR}/ /server.toml ${presets})
# ZooKeeper's names would meet Kafka's.
set_source_files_properties(registry.cc zookeeper/server.cc PROPERTIES
  SKIP_UNITY_BUILD_INCLUSION ON INCLUDE_DIRECTORIES ${CMAKE_CURRENT_BINARY_DIR}/generated)
# The symbol audit lets only a server's client use real sockets.
file(GLOB clients CONFIGURE_DEPENDS */client.cc)
set_source_files_properties(${clients} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

faultline_component(app_servers app/servers SUBFOLDERS . ${folders}
  COLD */server.cc */client*.cc */fixes.cc kafka/cluster.cc kafka/steps.cc kafka/words.cc
    kafka/aggregate.cc kafka/library_errors.cc kafka/broker_faults.cc
  DEPS app_queues app_plan ${deps}
  PRIVATE_LIBS fmt::fmt re2::re2 Boost::headers nlohmann_json::nlohmann_json ${libs})
# The core calls server_kinds(), and sees no header of a server.
target_link_libraries(faultline_app_model INTERFACE $<LINK_ONLY:faultline::app_servers>)
