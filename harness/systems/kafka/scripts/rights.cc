#include "harness/systems/kafka/scripts/rights.h"

#include "base/text.h"

namespace faultline::harness {
namespace {

template <class Enum>
std::optional<Enum> acl_word(std::string_view name, Enum last) {
  for (int number = 1; number <= static_cast<int>(last); ++number) {
    if (to_string(static_cast<Enum>(number)) == name) return static_cast<Enum>(number);
  }
  return std::nullopt;
}

acl::Binding binding_for(const ScriptedRight& right, const std::string& user) {
  return {.resource_type = right.type,
          .name = right.name,
          .principal = "User:" + user,
          .host = "*",
          .operation = right.operation};
}

acl::Binding sample_pattern(acl::Binding binding, RandomStream& random) {
  const std::uint64_t form =
      binding.resource_type == acl::ResourceType::cluster ? 0 : random.below(3);
  if (form == 1) binding.name = acl::wildcard;
  if (form == 2) binding.name.resize(1 + random.below(binding.name.size()));
  if (form == 2) binding.pattern_type = acl::PatternType::prefixed;
  return binding;
}

/// Randomly returns either `operation` or an operation that implies it.
acl::Operation sample_stronger(acl::Operation operation, RandomStream& random) {
  using enum acl::Operation;
  if (random.chance({1, 2})) return operation;
  if (operation == describe) return std::array{read, write, remove, alter}[random.below(4)];
  return operation == describe_configs ? alter_configs : all;
}

}  // namespace

Result<ScriptedRight> ScriptedRight::parse(std::string_view text, const std::string& own_name) {
  const std::vector<std::string_view> parts = list_items(text, ":");
  const auto operation = acl_word(parts.front(), acl::Operation::two_phase_commit);
  const auto type = acl_word(parts.size() > 1 ? parts[1] : "", acl::ResourceType::user);
  if (!operation || !type)
    return Error(Errc::malformed, "'" + std::string(text) + "' is not a right");
  std::string_view name = own_name;
  if (parts.size() > 2) name = parts[2];
  if (type == acl::ResourceType::cluster) name = acl::cluster_name;
  return ScriptedRight{*operation, *type, std::string(name)};
}

std::string_view ScriptedRight::denial() const {
  switch (type) {
    case acl::ResourceType::topic: return "TOPIC_AUTHORIZATION_FAILED";
    case acl::ResourceType::group: return "GROUP_AUTHORIZATION_FAILED";
    case acl::ResourceType::transactional_id: return "TRANSACTIONAL_ID_AUTHORIZATION_FAILED";
    default: return "CLUSTER_AUTHORIZATION_FAILED";
  }
}

std::vector<acl::Binding> exact_acls(std::span<const ScriptedRight> rights,
                                     const std::string& user) {
  std::vector<acl::Binding> bindings;
  for (const ScriptedRight& right : rights) bindings.push_back(binding_for(right, user));
  return bindings;
}

std::vector<acl::Binding> sample_acls(std::span<const ScriptedRight> rights,
                                      const ScriptedRight* withheld, const std::string& user,
                                      RandomStream& random) {
  std::vector<acl::Binding> bindings;
  for (const ScriptedRight& right : rights) {
    acl::Binding grant = sample_pattern(binding_for(right, user), random);
    // Way 0 grants the right. The others withhold it: 1 uses another host, 2 uses another user, 3
    // omits the ACL, and 4 adds a denial.
    const std::uint64_t way = &right == withheld ? 1 + random.below(4) : 0;
    if (way == 0) grant.operation = sample_stronger(right.operation, random);
    if (way == 1) grant.host = "192.0.2.0/24";
    if (way == 2) grant.principal += "-another";
    if (way != 3) bindings.push_back(grant);
    if (way != 4) continue;
    bindings.push_back(sample_pattern(binding_for(right, user), random));
    bindings.back().permission = acl::Permission::deny;
  }
  return bindings;
}

}  // namespace faultline::harness
