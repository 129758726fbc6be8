// Table: all ACLs of a cluster, indexed by principal and then by resource pattern. A check reads
// only the bindings of the principal and of "User:*" that cover the resource, so its cost hardly
// grows with the number of ACLs.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "broker/security/acl/binding.h"

namespace faultline::acl {

/// The sender of a request.
struct Requester {
  std::string_view principal;
  std::string_view host;  // The sender's address, without a port.
};

class Table {
 public:
  /// Each returns whether the table has changed. Requires: check(binding) succeeds.
  bool add(const Binding& binding);
  bool remove(const Binding& binding);

  bool contains(const Binding& binding) const;
  std::size_t size() const { return size_; }
  /// Returns the sum of text_bytes() over all bindings.
  std::size_t text_bytes() const { return text_bytes_; }
  /// The result is sorted, so the bindings of one pattern are adjacent.
  std::vector<Binding> matching(const Filter& filter) const;
  /// Returns the number of bindings that matching() reads.
  std::size_t candidates(const Filter& filter) const;

  /// Returns `deny` if any binding denies the operation, otherwise `allow` if any binding allows
  /// it, and otherwise nullopt. Allowing Read, Write, Delete or Alter also allows Describe.
  /// Allowing AlterConfigs also allows DescribeConfigs.
  std::optional<Permission> verdict(const Requester& requester, Operation operation,
                                    ResourceType type, std::string_view name) const;
  /// Returns whether the operation is allowed on at least one pattern. A pattern does not count if
  /// a denying binding covers it entirely (KIP-679).
  bool allows_some(const Requester& requester, Operation operation, ResourceType type) const;
  /// Returns whether a binding of any principal covers the resource.
  bool covers(ResourceType type, std::string_view name) const;

 private:
  /// A value for each pattern of one resource type.
  template <class Value>
  struct Patterns {
    using ByName = std::map<std::string, Value, std::less<>>;
    ByName literal;
    ByName prefixed;

    ByName& of(PatternType type) { return type == PatternType::literal ? literal : prefixed; }
    const ByName& of(PatternType type) const {
      return type == PatternType::literal ? literal : prefixed;
    }
    /// Calls `visit(value)` for each pattern that covers `name`. If `type` is `prefixed`, the
    /// pattern must cover all names that begin with `name`.
    template <class Visit>
    void for_each_covering(std::string_view name, PatternType type, Visit visit) const;
  };
  using Bindings = std::set<Binding>;
  struct OfPrincipal {
    std::map<ResourceType, Patterns<Bindings>> by_type;
    std::size_t size = 0;
  };

  const Patterns<Bindings>* patterns_of(std::string_view principal, ResourceType type) const;
  /// Returns the bindings of the filter's principal and pattern, or null if it selects several.
  const Bindings* of_only_pattern(const Filter& filter) const;
  std::optional<Permission> verdict_on(const Requester& requester, Operation operation,
                                       ResourceType type, std::string_view name,
                                       PatternType pattern_type) const;

  std::map<std::string, OfPrincipal, std::less<>> principals_;
  /// The number of bindings per pattern, over all principals.
  std::map<ResourceType, Patterns<std::size_t>> counts_;
  std::size_t size_ = 0;
  std::size_t text_bytes_ = 0;
};

}  // namespace faultline::acl
