// Listings that know whether they are complete. A command that checks or changes the whole cluster
// uses these, and not Admin::list_topics(). visibility_rule.h has the rule.
//
// Calls suspend, retry and fail like the calls of Admin.
#pragma once

#include <map>
#include <string>

#include "broker/client/admin/visibility_rule.h"
#include "broker/client/cluster.h"

namespace faultline::client {

using TopicsByName = std::map<std::string, TopicMetadata, std::less<>>;

struct TopicListing {
  TopicsByName topics;  // The topics that the user may describe, including internal topics.
  /// The error names the missing right, or says why the brokers gave no total.
  ClientResult<> completeness;
};

/// Errors: no broker has sent its metadata.
ClientResult<TopicListing> list_visible_topics(Cluster& cluster, Time deadline);
/// Fails unless the user is known to see every topic.
ClientResult<TopicsByName> list_all_topics(Cluster& cluster, Time deadline);
/// Fails unless the user may describe every possible transactional id. No request gives a total of
/// those.
ClientResult<> check_transactions_visible(Cluster& cluster, Time deadline);
/// Fails unless the user has Describe on the cluster, with which ListGroups omits no group.
ClientResult<> check_groups_visible(Cluster& cluster, Time deadline);

}  // namespace faultline::client
