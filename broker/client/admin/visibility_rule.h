// Decides whether a user sees all topics, or all transactional ids. Brokers omit from a listing
// what its user may not describe, and give no sign of it, so a listing alone proves nothing.
//
// The rule has two kinds of proof, and both use only Apache Kafka's requests:
//
// 1. The total. ListConfigResources (KIP-1142) names every topic. A name that the listing lacks is
//    asked for by itself: a topic that was created or deleted meanwhile is not denied.
// 2. The ACLs, if there is no total. Their patterns divide all possible names into a few classes,
//    and brokers check a right before they check existence. If one name of each class is allowed,
//    no name is hidden. So the client needs to know neither its principal nor the super users.
//
// The rule does no input or output of its own. visibility.h gives it the brokers' responses.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "base/bug.h"
#include "broker/client/error.h"
#include "broker/security/acl/binding.h"

namespace faultline::bugs {
inline constexpr Bug listing_taken_for_all{
    "listing-taken-for-all", "a command takes the topics that its user may describe for all topics",
    "a command that cannot see every topic names the missing right, and does not act"};
}  // namespace faultline::bugs

namespace faultline::client {

using ResourceNames = std::set<std::string>;

/// The questions that the rule asks about one type of resource. The cluster may change between two
/// of them.
struct VisibilityQueries {
  /// Lists what the user may describe.
  std::function<ClientResult<ResourceNames>()> visible;
  /// Lists all that exists. Errors: CLUSTER_AUTHORIZATION_FAILED; unsupported.
  std::function<ClientResult<ResourceNames>()> total;
  /// Lists the ACLs of the type. Errors: CLUSTER_AUTHORIZATION_FAILED; SECURITY_DISABLED.
  std::function<ClientResult<std::vector<acl::Binding>>()> acls;
  /// Describes each of the names, and returns those for which the user lacks the right.
  std::function<ClientResult<ResourceNames>(const ResourceNames&)> denied_among;
};

/// Succeeds only if `listed` and the responses to `visible` and `denied_among` have described every
/// resource that has existed all the time. `type` is topic or transactional_id.
/// Errors: one for which is_denial() holds, and whose detail names the missing right; a query's.
ClientResult<> check_nothing_hidden(acl::ResourceType type, const ResourceNames& listed,
                                    const VisibilityQueries& ask);

/// Returns whether the user lacks a right.
bool is_denial(const ClientError& error);

}  // namespace faultline::client
