# Each folder is a component, and can include only those that it names, directly or not. So the
# folders form no cycle, and none of them can include a server. README.md has the picture.
# Only the parts that run for each request and each tick are optimised.
function(application_part NAME)
  if(NAME MATCHES "^(model|protocols|run|queues)$")
    set(kind WARM)
  elseif(NOT NAME MATCHES "^(trace|check)$")
    set(kind COLD)
  endif()
  faultline_component(app_${NAME} SUBFOLDERS ${NAME} ${kind}
    PRIVATE_LIBS fmt::fmt re2::re2 Boost::headers nlohmann_json::nlohmann_json
    DEPS ${ARGN})
endfunction()

application_part(model programs campaign)
application_part(records app_model client sasl)
application_part(trace app_records)
application_part(check app_trace)
application_part(plan app_trace)
application_part(explain app_check)
application_part(search app_explain app_plan)
application_part(protocols app_trace PRIVATE_LIBS PkgConfig::nghttp2)
application_part(dependencies app_protocols tls)
application_part(io app_dependencies)
application_part(run app_io app_check)
# The symbol audit lets only the client use real sockets.
application_part(queues app_io app_check ALONE queues/queue_client.cc)

faultline_component(application COLD
  DEPS app_run app_queues app_search
  PRIVATE_LIBS fmt::fmt re2::re2 nlohmann_json::nlohmann_json)
