#include "broker/security/acl/binding.h"

#include <array>

#include "base/subnet.h"

namespace faultline::acl {
namespace {

constexpr std::string_view unknown_name = "Unknown";
// The size limit for a binding's name, principal and host. Every node keeps all bindings in memory.
constexpr std::size_t text_bytes_max = 1024;

/// The first element of `names` is the name of the enum value 1.
template <class Enum, std::size_t Count>
std::string_view name_in(const std::array<const char*, Count>& names, Enum value) {
  const auto index = static_cast<std::size_t>(value) - 1;
  return index < Count ? names[index] : unknown_name;
}

template <class Enum>
bool selects(Enum wanted, Enum found) {
  return wanted == Enum::any || wanted == found;
}

Outcome<> require(bool holds, const char* rule) {
  return holds ? Outcome<>() : ApiError(ErrorCode::invalid_request, rule);
}

template <class BindingOrFilter>
Outcome<> check_numbers(const BindingOrFilter& acl) {
  TRY(require(to_string(acl.resource_type) != unknown_name, "there is no such resource type"));
  TRY(require(to_string(acl.pattern_type) != unknown_name, "there is no such pattern type"));
  TRY(require(to_string(acl.operation) != unknown_name, "there is no such operation"));
  return require(to_string(acl.permission) != unknown_name, "there is no such permission type");
}

}  // namespace

bool Binding::covers(std::string_view resource) const {
  return pattern_type == PatternType::prefixed ? resource.starts_with(name)
                                               : name == resource || name == wildcard;
}

bool Filter::matches(const Binding& binding) const {
  const bool has_pattern =
      pattern_type == PatternType::match
          ? !name || binding.covers(*name)
          : selects(pattern_type, binding.pattern_type) && (!name || name == binding.name);
  return has_pattern && selects(resource_type, binding.resource_type) &&
         selects(operation, binding.operation) && selects(permission, binding.permission) &&
         (!principal || principal == binding.principal) && (!host || host == binding.host);
}

Outcome<> check(const Binding& binding) {
  TRY(check_numbers(binding));
  TRY(require(binding.resource_type != ResourceType::any && binding.operation != Operation::any &&
                  binding.permission != Permission::any &&
                  binding.pattern_type >= PatternType::literal,
              "only a filter can have Any or Match"));
  TRY(require(!binding.name.empty(), "the resource name is empty"));
  TRY(require(binding.resource_type != ResourceType::cluster || binding.name == cluster_name,
              "the name of the cluster resource is kafka-cluster"));
  TRY(require(binding.principal.find(':') != std::string::npos,
              "a principal has the form TYPE:NAME, such as User:alice"));
  TRY(require(binding.host.find('/') == std::string::npos || parse_subnet(binding.host),
              "a range of hosts has the form ADDRESS/BITS, such as 10.0.0.0/8"));
  return require(binding.name.size() <= text_bytes_max &&
                     binding.principal.size() <= text_bytes_max &&
                     binding.host.size() <= text_bytes_max,
                 "the resource name, the principal and the host have at most 1024 bytes each");
}

Outcome<> check(const Filter& filter) { return check_numbers(filter); }

std::string_view to_string(ResourceType type) {
  static constexpr std::array names{
      "Any", "Topic", "Group", "Cluster", "TransactionalId", "DelegationToken", "User"};
  return name_in(names, type);
}

std::string_view to_string(PatternType type) {
  static constexpr std::array names{"Any", "Match", "Literal", "Prefixed"};
  return name_in(names, type);
}

std::string_view to_string(Permission permission) {
  static constexpr std::array names{"Any", "Deny", "Allow"};
  return name_in(names, permission);
}

std::string_view to_string(Operation operation) {
  static constexpr std::array names{"Any",           "All",
                                    "Read",          "Write",
                                    "Create",        "Delete",
                                    "Alter",         "Describe",
                                    "ClusterAction", "DescribeConfigs",
                                    "AlterConfigs",  "IdempotentWrite",
                                    "CreateTokens",  "DescribeTokens",
                                    "TwoPhaseCommit"};
  return name_in(names, operation);
}

}  // namespace faultline::acl
