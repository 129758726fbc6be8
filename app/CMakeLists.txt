# Each folder is a component, and can include only those that it names, directly or not. So the
# folders form no cycle, and none of them can include a server. README.md has the picture.
# Only the parts that run for each request and each tick are optimised.
function(application_part NAME)
  if(NOT NAME MATCHES "^(model|trace|check|protocols|run|queues)$")
    set(cold COLD)
  endif()
  faultline_component(app_${NAME} app SUBFOLDERS ${NAME} ${cold}
    DEPS ${ARGN}
    PRIVATE_LIBS fmt::fmt re2::re2 Boost::headers nlohmann_json::nlohmann_json)
endfunction()

application_part(model programs campaign)
application_part(records app_model client sasl)
application_part(trace app_records)
application_part(check app_trace)
application_part(plan app_trace)
application_part(explain app_check)
application_part(search app_explain app_plan)
application_part(protocols app_trace)
target_link_libraries(faultline_app_protocols PRIVATE PkgConfig::nghttp2)
application_part(dependencies app_protocols tls)
application_part(io app_dependencies)
application_part(run app_io app_check)
application_part(queues app_io app_check)

faultline_component(application app COLD
  DEPS app_run app_queues app_search
  PRIVATE_LIBS fmt::fmt re2::re2)
add_subdirectory(servers)
add_subdirectory(project)
add_subdirectory(init)

# Boost.Beast is slow to compile, and the symbol audit lets only the client use real sockets.
set_source_files_properties(protocols/http_reader.cc queues/queue_client.cc
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

faultline_fuzzer(program_bytes ${PROJECT_SOURCE_DIR}/tests/fuzz/program_bytes.cc
  DEPS application app_servers
  SEEDS fuzz/protocol_requests)
faultline_fuzzer(scenario_toml ${PROJECT_SOURCE_DIR}/tests/fuzz/scenario_toml.cc
  DEPS application app_servers)
