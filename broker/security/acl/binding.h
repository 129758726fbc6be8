// Binding: one ACL. It allows or denies one operation to one principal from one host, on the
// resources that a pattern covers. A Filter selects bindings, to list or to delete them.
//
// The numbers come from Kafka's protocol, and the names from the output of Kafka's tools. Sources:
// KIP-11, KIP-140, KIP-290.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "broker/protocol/outcome.h"
#include "codec/schema.h"

namespace faultline::acl {

// Only a filter may have `any` or `match`.
enum class ResourceType : std::int8_t {
  any = 1,
  topic,
  group,
  cluster,
  transactional_id,
  delegation_token,
  user
};
enum class PatternType : std::int8_t { any = 1, match, literal, prefixed };
enum class Permission : std::int8_t { any = 1, deny, allow };
enum class Operation : std::int8_t {
  any = 1,
  all,
  read,
  write,
  create,
  remove,  // Kafka calls this operation Delete.
  alter,
  describe,
  cluster_action,
  describe_configs,
  alter_configs,
  idempotent_write,
  create_tokens,
  describe_tokens,
  two_phase_commit,
};

/// As a literal name, the wildcard covers all resources of a type. As a host, it covers all
/// addresses.
inline constexpr std::string_view wildcard = "*";
inline constexpr std::string_view all_users = "User:*";
/// The name of the one resource of the type `cluster`.
inline constexpr std::string_view cluster_name = "kafka-cluster";

struct Binding {
  ResourceType resource_type = ResourceType::topic;
  std::string name;
  PatternType pattern_type = PatternType::literal;
  std::string principal;  // "User:alice"
  std::string host;       // An IP address, a CIDR range, or the wildcard.
  Operation operation = Operation::all;
  Permission permission = Permission::allow;

  auto operator<=>(const Binding&) const = default;

  /// Returns whether the pattern covers the named resource, which has this binding's resource type.
  bool covers(std::string_view resource) const;
  std::size_t text_bytes() const { return name.size() + principal.size() + host.size(); }

  template <class Self>
  static constexpr auto fields() {
    using codec::field;
    return codec::field_list(field("resource_type", &Self::resource_type),
                             field("name", &Self::name), field("pattern_type", &Self::pattern_type),
                             field("principal", &Self::principal), field("host", &Self::host),
                             field("operation", &Self::operation),
                             field("permission", &Self::permission));
  }
};

/// The default filter matches all bindings. Texts are compared exactly: "User:*" matches only
/// bindings that say "User:*".
struct Filter {
  ResourceType resource_type = ResourceType::any;
  std::optional<std::string> name = {};
  /// The type `match` selects all patterns that cover `name`.
  PatternType pattern_type = PatternType::any;
  std::optional<std::string> principal = {};
  std::optional<std::string> host = {};
  Operation operation = Operation::any;
  Permission permission = Permission::any;

  bool matches(const Binding& binding) const;
};

/// Errors: INVALID_REQUEST, with a message that explains the problem.
Outcome<> check(const Binding& binding);
Outcome<> check(const Filter& filter);

/// Each returns a name such as "Topic", "Prefixed", "Allow" or "DescribeConfigs", or "Unknown" for
/// an undefined value.
std::string_view to_string(ResourceType type);
std::string_view to_string(PatternType type);
std::string_view to_string(Permission permission);
std::string_view to_string(Operation operation);

}  // namespace faultline::acl
