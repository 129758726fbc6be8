// A follower that can be proposed for the ISR, or whose neighbour lags, stays active, because its
// fetches make the leader propose changes. Another fetch of the same follower also rings the alarm,
// which covers a delayed request with an old position. The alarm rings before the leader's rules
// learn of a write, so a live follower does not seem to lag after an idle hour.
#include "broker/server/handlers/sessions/fetch_session.h"

#include <utility>

#include "broker/config/budgets.h"

namespace faultline {

// The topic name is stored four times: in the entry, the handler's request, the response and the
// response's frame.
std::size_t FetchSession::bytes_of_entry(const std::string& topic) {
  return fetch_session_bytes_per_partition + 4 * topic.size();
}

std::size_t FetchSession::bytes_with(const protocol::FetchRequest& request) const {
  std::size_t total = bytes_;
  for (const auto& topic : request.topics) {
    Key key{topic.topic_id, topic.topic};
    for (const auto& wanted : topic.partitions) {
      key.partition = wanted.partition;
      if (!entries_.contains(key)) total += bytes_of_entry(topic.topic);
    }
  }
  return total;
}

void FetchSession::update(const protocol::FetchRequest& request, Time now) {
  // With another isolation level there may be more to read.
  if (std::exchange(isolation_level_, request.isolation_level) != request.isolation_level) {
    for (auto& [key, entry] : entries_) activate(entry);
  }

  for (const auto& topic : request.topics) {
    for (const auto& wanted : topic.partitions)
      name({topic.topic_id, topic.topic, wanted.partition}, wanted);
  }
  for (const auto& topic : request.forgotten_topics_data) {
    for (const std::int32_t partition : topic.partitions)
      forget({topic.topic_id, topic.topic, partition});
  }

  // Update the time last, because this request does not confirm the old positions of the partitions
  // that it lists or forgets.
  heard_at_ = now;
}

// Adds or updates a partition that the request lists. A follower's partitions are read in the order
// listed, after any others that have become active in the meantime.
void FetchSession::name(const Key& key, const protocol::FetchRequest::Topic::Partition& wanted) {
  const auto [found, is_new] = entries_.try_emplace(key, *this);
  Entry& entry = found->second;
  entry.key = &found->first;
  if (is_new) bytes_ += bytes_of_entry(key.topic);
  if (is_new || fetcher_.is_replica()) move_to_end(entry);
  activate(entry);
  entry.wanted = wanted;
}

void FetchSession::forget(const Key& key) {
  const auto found = entries_.find(key);
  if (found == entries_.end()) return;
  activate(found->second);
  active_.erase(found->second.turn);
  bytes_ -= bytes_of_entry(key.topic);
  entries_.erase(found);
}

void FetchSession::end() {
  for (auto& [key, entry] : entries_) {
    if (entry.alarm.is_set()) end_rest(entry);
  }
  active_.clear();
  entries_.clear();
  wait_.outdated = true;
  wait_.changed.set();
}

void FetchSession::activate(Entry& entry) {
  if (entry.alarm.is_set()) end_rest(entry);
  active_.emplace(entry.turn, &entry);
}

void FetchSession::move_to_end(Entry& entry) {
  auto position = active_.extract(entry.turn);
  entry.turn = ++last_turn_;
  if (position.empty()) return;
  position.key() = entry.turn;
  active_.insert(active_.end(), std::move(position));
}

void FetchSession::on_change(Entry& entry) {
  end_rest(entry);
  activate(entry);
  wait_.outdated = true;
  wait_.changed.set();
}

void FetchSession::end_rest(Entry& entry) {
  entry.alarm.clear();
  if (fetcher_.is_replica()) entry.at_rest->rested_until(position_of(entry), heard_at_);
}

replication::FollowerFetch FetchSession::position_of(const Entry& entry) const {
  return {fetcher_.replica, fetcher_.broker_epoch, entry.wanted.fetch_offset,
          entry.wanted.log_start_offset};
}

Result<std::optional<FetchResult>> FetchSession::serve(HandlerContext context,
                                                       const protocol::FetchRequest& request,
                                                       protocol::Version version) {
  constexpr std::size_t waiting_partitions_max = 100;
  const auto handler = fetcher_.is_replica() ? handle_replica_fetch : handle_consumer_fetch;
  wait_.deadline = poll_deadline(context, request);
  // Each round has more active partitions than the previous round, so the loop terminates.
  while (!empty()) {
    wait_.outdated = false;
    wait_.has_partitions_at_rest = active_.size() < entries_.size();
    std::optional<FetchResult> result =
        TRY(handler(context, request_for_active(request), version, wait_));
    // Only a response lets partitions rest. Without one, a change of thousands of partitions would
    // have each round read all that the earlier rounds have read.
    if (!result && fetcher_.is_replica() && active_.size() > waiting_partitions_max)
      wait_.deadline = context.env.clock.now();
    if (!result || empty()) continue;
    reduce(context, result->response,
           fetcher_.is_replica() ? Reader::follower : consumer_with(request.isolation_level));
    if (!empty()) return result;
  }
  return std::optional<FetchResult>();
}

protocol::FetchRequest FetchSession::request_for_active(
    const protocol::FetchRequest& request) const {
  protocol::FetchRequest whole;
  whole.replica_id = request.replica_id;
  whole.replica_state = request.replica_state;
  whole.min_bytes = request.min_bytes;
  whole.max_bytes = request.max_bytes;
  whole.isolation_level = request.isolation_level;
  whole.rack_id = request.rack_id;

  for (const auto& [turn, entry] : active_) {
    const Key& key = *entry->key;
    if (whole.topics.empty() || whole.topics.back().topic_id != key.topic_id ||
        whole.topics.back().topic != key.topic)
      whole.topics.push_back({key.topic, key.topic_id, {}});
    whole.topics.back().partitions.push_back(entry->wanted);
  }
  return whole;
}

/// Removes from the response the partitions that have nothing new for the client. May yield, and
/// stops if the session ends meanwhile.
void FetchSession::reduce(HandlerContext context, protocol::FetchResponse& response,
                          Reader reader) {
  for (protocol::FetchResponse::Topic& topic : response.responses) {
    Key key{topic.topic_id, topic.topic};
    std::vector<protocol::FetchResponse::Topic::Partition> news;
    for (protocol::FetchResponse::Topic::Partition& result : topic.partitions) {
      if (fetcher_.is_replica()) maybe_yield_briefly();
      if (empty()) return;
      key.partition = result.partition_index;
      if (take_result(context, entries_.at(key), result, reader)) news.push_back(std::move(result));
    }
    topic.partitions = std::move(news);
  }
  std::erase_if(response.responses, [](const protocol::FetchResponse::Topic& topic) {
    return topic.partitions.empty();
  });
}

/// Returns whether the response must include the partition.
bool FetchSession::take_result(HandlerContext context, Entry& entry,
                               const protocol::FetchResponse::Topic::Partition& result,
                               Reader reader) {
  if (!was_read(result) || result.preferred_read_replica >= 0) {
    entry.reported.reset();
    return true;
  }

  const Bounds bounds{result.high_watermark, result.last_stable_offset, result.log_start_offset};
  const bool has_new_bounds = std::exchange(entry.reported, bounds) != bounds;
  if (!result.records.empty()) {
    move_to_end(entry);
    return true;
  }

  // A partition that stays active is always reported to a follower. The follower then lists it in
  // its next request, and so controls the order when not all partitions fit into one response.
  const bool rests = try_to_rest(context, entry, reader);
  return has_new_bounds || (!rests && fetcher_.is_replica());
}

// Puts the partition at rest if the client is up to date, and returns whether it did. This checks
// the partition's current state, because no alarm would have reported a change since the read.
bool FetchSession::try_to_rest(HandlerContext context, Entry& entry, Reader reader) {
  const Replicas& replicas = context.broker.replicas();
  const Key& key = *entry.key;
  const auto found = key.topic.empty() ? replicas.partition(key.topic_id, key.partition)
                                       : replicas.partition(key.topic, key.partition);
  if (!found) return false;

  Partition& partition = **found;
  const std::int64_t offset = entry.wanted.fetch_offset;
  if (!partition.check_leader_epoch(entry.wanted.current_leader_epoch, ReadFrom::any_replica))
    return false;

  const std::int64_t watermark = partition.high_watermark();
  const std::int64_t stable =
      reader == Reader::follower ? watermark : partition.last_stable_offset();
  if (entry.reported != Bounds{watermark, stable, partition.log_start_offset()}) return false;

  const bool has_all =
      reader == Reader::follower
          ? partition.is_at_rest(position_of(entry))
          : offset <= partition.log_end_offset() && partition.readable_bytes(offset, reader) == 0;
  if (!has_all || partition.diverging(offset, entry.wanted.last_fetched_epoch)) return false;

  active_.erase(entry.turn);
  entry.at_rest = &partition;
  entry.alarm.set(partition.watchers(),
                  fetcher_.is_replica() ? fetcher_.replica : replication::no_broker);
  return true;
}

}  // namespace faultline
