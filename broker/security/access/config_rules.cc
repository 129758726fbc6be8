// The access rules for the APIs that read and change settings. A refused resource never reaches a
// handler, so the broker neither parses its values nor reads the files that it names
// (CVE-2026-112375).
#include "base/text.h"
#include "broker/security/access/rules.h"

namespace faultline::rule {
namespace {

/// Brokers write dead letters with their own rights, so the user who names the topic needs these.
Outcome<> check_dead_letter_topic(const access::Access& access, std::string_view key,
                                  const std::optional<std::string>& value) {
  if (key != "errors.deadletterqueue.topic.name" || !value) return {};
  const std::string_view topic = without_blanks(*value);
  if (topic.empty()) return {};
  TRY(access.require(Operation::write, ResourceType::topic, topic));
  if (access.image().topic(topic) != nullptr || access.allows_on_cluster(Operation::create))
    return {};
  return access.require(Operation::create, ResourceType::topic, topic);
}

template <class Resource>
Outcome<> check_group_settings(const access::Access& access, Operation operation,
                               const Resource& resource) {
  TRY(access.require(operation, ResourceType::group, resource.resource_name));
  if constexpr (requires { resource.configs; }) {
    for (const auto& one : resource.configs)
      TRY(check_dead_letter_topic(access, one.name, one.value));
  }
  return {};
}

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
      case metadata::ConfigScope::group: return check_group_settings(access, operation, resource);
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
