#include "broker/client/consumer/fetch_session.h"

#include <cstddef>
#include <utility>

namespace faultline::client {

bool FetchSession::holds(const AskedPartition& asked) const {
  const auto found = held_.find(asked.partition);
  return is_open() && found != held_.end() && found->second == asked;
}

std::vector<AskedPartition> FetchSession::partitions() const {
  std::vector<AskedPartition> all;
  all.reserve(held_.size());
  for (const auto& [name, asked] : held_) all.push_back(asked);
  return all;
}

const AskedPartition* FetchSession::find(const protocol::FetchResponse::Topic& topic,
                                         std::int32_t index) const {
  const auto known = topic_names_.find(topic.topic_id);
  const bool has_only_id = topic.topic.empty() && known != topic_names_.end();
  const auto found = held_.find({has_only_id ? known->second : topic.topic, index});
  return found == held_.end() ? nullptr : &found->second;
}

void FetchSession::withdraw(const TopicPartition& name) {
  if (const auto held = held_.extract(name)) withdrawn_[name] = held.mapped().leader.topic_id;
}

FetchSession::Round FetchSession::begin(const std::vector<AskedPartition>& listed) {
  for (const AskedPartition& asked : listed) {
    held_.insert_or_assign(asked.partition, asked);
    withdrawn_.erase(asked.partition);
    topic_names_.try_emplace(asked.leader.topic_id, asked.partition.topic);
  }

  Round round{.id = id_,
              .epoch = epoch_,
              .forgotten = {},
              .lacks_topic_id = topic_names_.contains(Uuid()),
              .ends_before = ends_};
  for (const auto& [name, topic_id] : std::exchange(withdrawn_, {})) {
    if (round.forgotten.empty() || round.forgotten.back().topic != name.topic)
      round.forgotten.push_back({name.topic, topic_id, {}});
    round.forgotten.back().partitions.push_back(name.partition);
  }
  return round;
}

bool FetchSession::finish(const Round& round, const protocol::FetchResponse& response) {
  id_ = response.session_id;
  if (id_ == fetch_cache::no_session || has_ended_since(round)) return false;

  // A throttled response has no partitions, and later ones might omit their bounds.
  std::size_t count = 0;
  for (const auto& topic : response.responses) count += topic.partitions.size();
  if (!round.is_incremental() && count != held_.size()) return false;

  epoch_ = fetch_cache::next_epoch(epoch_);
  return true;
}

void FetchSession::end() {
  epoch_ = fetch_cache::opening_epoch;
  ++ends_;
  held_.clear();
  withdrawn_.clear();
  topic_names_.clear();
}

}  // namespace faultline::client
