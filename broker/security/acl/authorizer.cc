#include "broker/security/acl/authorizer.h"

#include "base/text.h"

namespace faultline::acl {

Authorizer::Authorizer(std::string_view super_users, bool allows_uncovered)
    : allows_uncovered_(allows_uncovered) {
  for (const std::string_view principal : list_items(super_users, ";")) {
    if (!principal.empty()) super_users_.emplace(principal);
  }
}

bool Authorizer::allows(const Table& acls, const Requester& requester, Operation operation,
                        ResourceType type, std::string_view name) const {
  if (is_super_user(requester.principal)) return true;
  const std::optional<Permission> verdict = acls.verdict(requester, operation, type, name);
  return verdict ? verdict == Permission::allow : allows_uncovered_ && !acls.covers(type, name);
}

// Only the wildcard covers the empty name, so that name stands for the resources that no other
// pattern covers.
bool Authorizer::allows_some(const Table& acls, const Requester& requester, Operation operation,
                             ResourceType type) const {
  return allows(acls, requester, operation, type, "") ||
         acls.allows_some(requester, operation, type);
}

}  // namespace faultline::acl
