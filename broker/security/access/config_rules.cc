// The access rules for the APIs that read and change settings. A refused resource never reaches a
// handler, so the broker neither parses its values nor reads the files that it names
// (CVE-2026-112375).
#include "broker/security/access/rules.h"

namespace faultline::rule {
namespace {

/// Serves the permitted resources and appends an error for each denied resource. `results` is the
/// response's list of resources.
template <class Request, class Response, class Results>
Response screen_resources(const Screening<Request>& screening, Operation operation,
                          Results Response::* results) {
  const access::Access& access = screening.access;
  const auto denied = take_denied(access, screening.request.resources, [&](const auto& resource) {
    switch (static_cast<metadata::ConfigScope>(resource.resource_type)) {
      case metadata::ConfigScope::topic:
        return access.require(operation, ResourceType::topic, resource.resource_name);
      case metadata::ConfigScope::group:
        return access.require(operation, ResourceType::group, resource.resource_name);
      default: return access.require_on_cluster(operation);
    }
  });

  Response response = screening.serve_rest(screening.request.resources, denied);
  for (const auto& [resource, why] : denied) {
    auto& result = (response.*results).emplace_back();
    result.error_code = why.code;
    result.error_message = why.message;
    result.resource_type = resource.resource_type;
    result.resource_name = resource.resource_name;
  }
  return response;
}

}  // namespace

protocol::DescribeConfigsResponse describe_configs(
    const Screening<protocol::DescribeConfigsRequest>& screening) {
  return screen_resources(screening, Operation::describe_configs,
                          &protocol::DescribeConfigsResponse::results);
}

protocol::AlterConfigsResponse alter_configs(
    const Screening<protocol::AlterConfigsRequest>& screening) {
  return screen_resources(screening, Operation::alter_configs,
                          &protocol::AlterConfigsResponse::responses);
}

protocol::IncrementalAlterConfigsResponse alter_configs(
    const Screening<protocol::IncrementalAlterConfigsRequest>& screening) {
  return screen_resources(screening, Operation::alter_configs,
                          &protocol::IncrementalAlterConfigsResponse::responses);
}

}  // namespace faultline::rule
