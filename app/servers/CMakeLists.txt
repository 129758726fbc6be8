# Each server is a folder and a line. Its sources define `const ServerKind& FOLDER_kind()`. The
# faults of an earlier server's requests are planned first. A server with LIBS has a row in
# cmake/libraries.txt, and is left out if its library is missing.
macro(app_server FOLDER)
  cmake_parse_arguments(ARG "" "" "DEPS;LIBS" ${ARGN})
  if(NOT ARG_LIBS OR app/${FOLDER} IN_LIST FAULTLINE_WITH)
    list(APPEND folders ${FOLDER})
    list(APPEND deps ${ARG_DEPS})
    list(APPEND libs ${ARG_LIBS})
  endif()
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
app_server(kafka DEPS broker_system app_run library_checker)

string(REGEX REPLACE "([^;]+);?" "FAULTLINE_SERVER(\\1_kind)\n" rows "${folders}")
string(REPLACE "-" "_" rows "${rows}")
file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/generated/servers.inc CONTENT "@rows@" @ONLY)

list(TRANSFORM folders APPEND /server.toml OUTPUT_VARIABLE presets)
file(GLOB presets CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} ${presets})
list(SORT presets)
faultline_embed_files(presets ${CMAKE_CURRENT_SOURCE_DIR}/ /server.toml ${presets})

# The symbol audit lets only a server's client use real sockets.
faultline_component(app_servers
  SUBFOLDERS . ${folders} kafka/shares kafka/library
  COLD */server.cc */client*.cc */fixes.cc kafka/cluster.cc kafka/steps.cc kafka/words.cc
    kafka/aggregate.cc kafka/library_errors.cc kafka/broker_faults.cc kafka/shares/share_admin.cc
    kafka/further_cluster.cc kafka/library/*.cc
  WARM
  ALONE registry.cc */client.cc
  DEPS app_queues app_plan ${deps}
  PRIVATE_LIBS fmt::fmt re2::re2 Boost::headers nlohmann_json::nlohmann_json ${libs})

# The core of app calls server_kinds(), and sees no header of a server.
if(NOT FAULTLINE_UNITS STREQUAL "large")
  faultline_remember(app_model LIBS $<LINK_ONLY:faultline::app_servers>)
endif()
