// Authorizer: decides whether a principal may do an operation on a resource, as Kafka's
// StandardAuthorizer does (KIP-801).
//
// A super user may do everything. For other principals a denying ACL wins over an allowing one. If
// no ACL applies, the operation is denied, unless allow.everyone.if.no.acl.found is set and no ACL
// of any principal covers the resource.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "broker/security/acl/table.h"

namespace faultline::acl {

class Authorizer {
 public:
  /// `super_users` is a list of principals, separated by ';'.
  Authorizer(std::string_view super_users, bool allows_uncovered);

  bool is_super_user(std::string_view principal) const { return super_users_.contains(principal); }
  bool allows(const Table& acls, const Requester& requester, Operation operation, ResourceType type,
              std::string_view name) const;
  /// Returns whether the operation is allowed on at least one resource of the type. That resource
  /// need not exist.
  bool allows_some(const Table& acls, const Requester& requester, Operation operation,
                   ResourceType type) const;

 private:
  std::set<std::string, std::less<>> super_users_;
  bool allows_uncovered_;
};

}  // namespace faultline::acl
