# Each folder is a component, and can include only those that it names, directly or not. So the
# folders form no cycle, and trace/, check/ and run/ cannot know kafka/. README.md has the picture.
# Only the parts that run for each request and each tick are optimised.
function(application_part NAME)
  if(NOT NAME MATCHES "^(trace|check|protocols|run|kafka|queues)$")
    set(cold COLD)
  endif()
  faultline_component(app_${NAME} harness/app SUBFOLDERS ${NAME} ${cold}
    DEPS ${ARGN}
    PRIVATE_LIBS fmt::fmt re2::re2 Boost::headers)
endfunction()

application_part(records programs kafka sasl)
application_part(trace app_records)
application_part(check app_trace)
application_part(plan app_trace)
application_part(protocols app_trace mongodb)
application_part(dependencies app_protocols queue_client tls zookeeper_server)
application_part(io app_dependencies)
application_part(run app_io app_check)
application_part(kafka app_io app_plan)
application_part(queues app_io app_check)
target_link_libraries(faultline_app_queues PRIVATE PkgConfig::nettle)
application_part(explain app_kafka app_queues app_check)
faultline_component(application harness/app COLD
  DEPS app_run app_explain
  PRIVATE_LIBS fmt::fmt)

# ZooKeeper's names would meet Kafka's, and Boost.Beast is slow to compile.
set_source_files_properties(dependencies/zookeeper_server.cc protocols/http_reader.cc
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

faultline_fuzzer(program_bytes ${PROJECT_SOURCE_DIR}/tests/fuzz/program_bytes.cc
  DEPS application
  SEEDS fuzz/protocol_requests)
faultline_fuzzer(scenario_toml ${PROJECT_SOURCE_DIR}/tests/fuzz/scenario_toml.cc DEPS application)
