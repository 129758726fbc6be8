// Lets a consumer's idle partitions rest, so that neither a poll nor a fetch looks at them.
//
// A partition rests while a fetch session holds it as the consumer would ask for it now. It wakes
// when a response names it. Whatever else could change the request ends all sessions: assign(),
// seek(), other metadata, or the expiry of the metadata or of a preferred read replica.
#include <algorithm>
#include <utility>

#include "broker/client/consumer/consumer.h"

namespace faultline::client {

/// Returns an assigned partition without waking it, or nullptr.
const Consumer::Partition* Consumer::find(const TopicPartition& name) const {
  if (const auto found = partitions_.find(name); found != partitions_.end()) return &found->second;
  const auto found = at_rest_.find(name);
  return found == at_rest_.end() ? nullptr : &found->second;
}

void Consumer::end_session(FetchSession& session) {
  for (const AskedPartition& asked : session.partitions())
    partitions_.insert(at_rest_.extract(asked.partition));
  session.end();
}

void Consumer::end_sessions() {
  for (auto& [broker, session] : sessions_) session.end();
  partitions_.merge(at_rest_);
  rest_ends_ = no_deadline;
}

void Consumer::end_outdated_sessions(Time now) {
  const std::uint64_t changes = cluster_.metadata_changes();
  if (std::exchange(metadata_changes_, changes) != changes || now >= rest_ends_) end_sessions();
}

/// Returns whether `broker` already has the request for this partition. If so, limits the rest to
/// the time for which that request stays right.
bool Consumer::try_to_rest(std::int32_t broker, const AskedPartition& asked,
                           const Partition& partition, Time now) {
  const auto session = sessions_.find(broker);
  if (session == sessions_.end() || asked.from_leader || !session->second.holds(asked))
    return false;

  Time until = cluster_.fresh_until(asked.partition.topic);
  if (partition.near_until > now) until = std::min(until, partition.near_until);
  if (until <= now) return false;
  rest_ends_ = std::min(rest_ends_, until);
  return true;
}

/// Puts the `resting` partitions to rest, each at its broker. No other session keeps an active
/// partition, unless its next request lists it. Adds the brokers whose sessions need a request to
/// `by_broker`.
void Consumer::update_sessions(const std::map<TopicPartition, std::int32_t>& resting,
                               std::map<std::int32_t, std::vector<AskedPartition>>& by_broker) {
  for (auto& [broker, session] : sessions_) {
    if (!session.is_open() || fetching_.contains(broker)) continue;
    for (const auto& [name, partition] : partitions_) {
      const auto rests = resting.find(name);
      if (rests == resting.end() || rests->second != broker) session.withdraw(name);
    }
    if (!session.empty()) by_broker.try_emplace(broker);
  }
  for (const auto& [name, broker] : resting) at_rest_.insert(partitions_.extract(name));
}

}  // namespace faultline::client
