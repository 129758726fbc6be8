// Requests about many topics at once. A request for each topic would cost a round trip, and a
// change also a round of the quorum and a sync.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "broker/admin/administration.h"
#include "broker/client/admin/visibility.h"

namespace faultline::cli {

/// Returns the metadata of the topics, each with its own error, such as UNKNOWN_TOPIC_OR_PARTITION.
/// Suspends.
client::ClientResult<client::TopicsByName> describe_topics(const admin::Administration& cluster,
                                                           const std::set<std::string>& names);

using TopicChanges = std::map<std::string, std::vector<client::ConfigChange>>;

/// Changes the settings of the topics, and skips those that have been deleted. After an error, some
/// of the topics may have been changed. Suspends.
client::ClientResult<> change_topics(const admin::Administration& cluster,
                                     const TopicChanges& changes);

}  // namespace faultline::cli
