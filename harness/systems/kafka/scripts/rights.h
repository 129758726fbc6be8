// The rights that a step of a conformance script needs, and the ACLs that grant them. Each call
// picks a random form of the same grant. The ACL matches the resource by its name, by a prefix or
// by the wildcard. It allows the needed operation, an operation that implies it, or all operations.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "base/random.h"
#include "broker/security/acl/binding.h"

namespace faultline::harness {

struct ScriptedRight {
  acl::Operation operation = acl::Operation::all;
  acl::ResourceType type = acl::ResourceType::topic;
  std::string name;

  /// Parses a right. "Read:Group" refers to the group `own_name`, and "Read:Group:other" to the
  /// group "other". Errors: malformed.
  static Result<ScriptedRight> parse(std::string_view text, const std::string& own_name);
  /// Returns the name of the error for a request without this right.
  std::string_view denial() const;
};

/// Returns the ACLs that give `user` exactly these rights.
std::vector<acl::Binding> exact_acls(std::span<const ScriptedRight> rights,
                                     const std::string& user);

/// Returns ACLs that give `user` at least these rights, except for `withheld`. The withheld right
/// is missing, denied, or granted to another host or user.
std::vector<acl::Binding> sample_acls(std::span<const ScriptedRight> rights,
                                      const ScriptedRight* withheld, const std::string& user,
                                      RandomStream& random);

}  // namespace faultline::harness
