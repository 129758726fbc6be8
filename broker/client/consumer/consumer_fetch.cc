// The fetching half of the consumer: decides which broker to ask for which partitions, and keeps
// the responses.
#include <algorithm>
#include <set>

#include "broker/client/consumer/consumer.h"

namespace faultline::client {
namespace {

using protocol::ErrorCode;
using protocol::FetchRequest;
using protocol::FetchResponse;

constexpr TracePoint reset_point{"consumer.offset_reset", TraceLevel::info};
constexpr TracePoint truncated_point{"consumer.log_truncated", TraceLevel::warning};
constexpr TracePoint corrupt_point{"consumer.bad_batch", TraceLevel::warning};

// The last version that identifies topics by name. Later versions use topic ids.
constexpr protocol::Version last_version_with_names = 12;

// After a preferred read replica fails, the partition is read from its leader for this long.
constexpr Duration leader_fallback_time = 30s;

bool has_lost_session(const ClientError& error) {
  return error.code == ErrorCode::fetch_session_id_not_found ||
         error.code == ErrorCode::invalid_fetch_session_epoch ||
         error.code == ErrorCode::fetch_session_topic_id_error;
}

/// Returns the partition that a response names, or nullptr. Brokers keep the request's order, so
/// the search begins at `next`, which it moves past the result.
const AskedPartition* find_asked(const std::vector<AskedPartition>& asked, std::size_t& next,
                                 const FetchResponse::Topic& topic, std::int32_t index) {
  for (std::size_t left = asked.size(); left > 0; --left) {
    const AskedPartition& one = asked[next++ % asked.size()];
    const bool same_topic = topic.topic.empty() ? one.leader.topic_id == topic.topic_id
                                                : one.partition.topic == topic.topic;
    if (same_topic && one.partition.partition == index) return &one;
  }
  return nullptr;
}

}  // namespace

/// Starts the missing fetches in the background, and returns the time to check again. Does not
/// suspend.
Time Consumer::start_fetches() {
  const Time now = clock_.now();
  end_outdated_sessions(now);
  const bool uses_sessions = partitions_.size() + at_rest_.size() >= config_.session_partitions_min;
  Time next = no_deadline;
  std::map<std::int32_t, std::vector<Asked>> by_broker;
  std::map<TopicPartition, std::int32_t> resting;
  // The brokers with fetched records that poll() has not returned yet. The next fetch from such a
  // broker waits until poll() has returned them all.
  std::set<std::int32_t> has_leftovers;
  for (auto& [name, partition] : partitions_) {
    const bool has_position = partition.target.has_value() || partition.position >= 0;
    if (!has_position || partition.preparing || partition.error.has_value()) continue;
    if (partition.not_before > now) {
      next = std::min(next, partition.not_before);
      continue;
    }

    const std::optional<Leader> leader = cluster_.last_leader(name);
    if (leader && !cluster_.known_leader(name)) renew_metadata(name.topic);
    const bool has_new_leader = leader.has_value() && partition.leader_epoch >= 0 &&
                                leader->epoch != partition.leader_epoch;
    if (has_new_leader && allows_new_leader_ && !allows_new_leader_()) {
      next = std::min(next, after(now, cluster_.retry_delay(1)));
      continue;
    }

    // After an election, the consumer fetches from the leader first. Only the leader knows whether
    // the records read so far are still in the log (KIP-320). A follower may still have records
    // that it is about to lose.
    if (leader.has_value() && leader->epoch != partition.near_epoch) partition.near_until = {};
    const std::int32_t broker =
        partition.near_until > now ? partition.near : leader.value_or(Leader()).broker;
    if (leader.has_value() && !partition.fetched.empty()) {
      has_leftovers.insert(broker);
    } else if (leader.has_value() && !partition.target.has_value()) {
      if (!uses_sessions && fetching_.contains(broker)) continue;
      Asked asked{name,    partition.assignment,     partition.position, partition.last_epoch,
                  *leader, partition.far_until > now};
      if (!has_new_leader && try_to_rest(broker, asked, partition, now)) {
        resting.emplace(name, broker);
      } else if (!fetching_.contains(broker)) {
        by_broker[broker].push_back(std::move(asked));
      }
    } else if (partition.fetched.empty()) {
      partition.preparing = true;
      tasks_.spawn("consumer.prepare",
                   [this, partition_name = name, assignment = partition.assignment] {
                     prepare(partition_name, assignment);
                   });
    }
  }
  update_sessions(resting, by_broker);

  for (auto& [broker, asked] : by_broker) {
    if (has_leftovers.contains(broker)) continue;
    fetching_.insert(broker);
    // For fairness, the request starts after the partition that last received records.
    const auto first = std::ranges::upper_bound(asked, fed_last_[broker], {}, &Asked::partition);
    std::ranges::rotate(asked, first);
    const FetchSession::Round round =
        uses_sessions ? sessions_[broker].begin(asked) : FetchSession::Round();
    tasks_.spawn("consumer.fetch", [this, broker_id = broker, request = std::move(asked), round] {
      fetch(broker_id, request, round);
      fetching_.erase(broker_id);
      arrived_.notify_all();
    });
  }
  return next;
}

/// Old metadata are used until the new ones arrive. Otherwise the partition that is renewed first
/// would get a fetch of its own, and the others would be old again when that has returned.
void Consumer::renew_metadata(const std::string& topic) {
  if (!renewing_.insert(topic).second) return;
  tasks_.spawn("consumer.metadata", [this, topic] {
    const Time deadline = after(clock_.now(), config_.cluster.connection.request_timeout);
    if (!cluster_.refresh_if_needed(topic, deadline)) cluster_.mark_stale(topic);
    renewing_.erase(topic);
  });
}

/// Finds the leader of a partition, or resolves the requested position to an offset.
void Consumer::prepare(const TopicPartition& name, std::uint64_t assignment) {
  Partition* partition = still_asked(name, assignment);
  if (partition == nullptr) return;

  const Time deadline = after(clock_.now(), config_.cluster.connection.request_timeout);
  std::optional<ClientError> error;
  if (partition->target.has_value()) {
    const ClientResult<std::int64_t> offset = resolve(name, *partition->target, deadline);
    partition = still_asked(name, assignment);
    if (partition == nullptr) return;
    if (offset) {
      arrive(*partition, name, *offset);
    } else {
      error = offset.error();
    }
  } else {
    const ClientResult<Leader> leader = cluster_.leader(name, deadline);
    partition = still_asked(name, assignment);
    if (partition == nullptr) return;
    if (!leader) error = leader.error();
  }

  partition->preparing = false;
  if (error.has_value() && !error->is_cancelled()) fail(*partition, name, *std::move(error));
  arrived_.notify_all();
}

void Consumer::arrive(Partition& partition, const TopicPartition& name, std::int64_t offset) {
  const bool is_at_end = partition.target && partition.target->kind == Position::Kind::latest;
  if (is_at_end && jumped_) jumped_(name, partition.position, offset);
  partition.position = offset;
  partition.target.reset();
}

/// Converts `target` to an offset. If no record is at or after a target time, returns the latest
/// offset.
ClientResult<std::int64_t> Consumer::resolve(const TopicPartition& name, Position target,
                                             Time deadline) {
  const auto ask = [&](std::int64_t what) -> ClientResult<std::int64_t> {
    auto found = TRY(list_offsets(cluster_, {{name, what}}, config_.isolation, deadline));
    const ClientResult<FoundOffset>& response = found.at(name);
    if (!response) return response.error();
    return response->offset;
  };

  switch (target.kind) {
    case Position::Kind::offset: return target.value;
    case Position::Kind::earliest: return ask(earliest_offset);
    case Position::Kind::latest: return ask(latest_offset);
    case Position::Kind::time: break;
  }
  const std::int64_t offset = TRY(ask(target.value));
  return offset >= 0 ? offset : ask(latest_offset);
}

ClientResult<> Consumer::resolve_positions(Time deadline) {
  std::vector<std::pair<TopicPartition, std::uint64_t>> unresolved;
  for (const auto& [name, partition] : partitions_) {
    if (partition.target.has_value()) unresolved.emplace_back(name, partition.assignment);
  }

  for (const auto& [name, assignment] : unresolved) {
    Partition* partition = still_asked(name, assignment);
    if (partition == nullptr || !partition->target.has_value()) continue;
    if (partition->error.has_value()) return *partition->error;
    const std::int64_t offset = TRY(resolve(name, *partition->target, deadline));
    partition = still_asked(name, assignment);
    if (partition == nullptr || !partition->target.has_value()) continue;
    arrive(*partition, name, offset);
  }
  return {};
}

FetchRequest Consumer::request_for(const std::vector<Asked>& asked,
                                   const FetchSession::Round& round) const {
  FetchRequest request;
  request.session_id = round.id;
  request.session_epoch = round.epoch;
  request.forgotten_topics_data = round.forgotten;
  request.max_wait_ms = static_cast<std::int32_t>(
      std::chrono::ceil<std::chrono::milliseconds>(config_.fetch_wait_max).count());
  request.min_bytes = static_cast<std::int32_t>(config_.fetch_bytes_min);
  request.max_bytes = static_cast<std::int32_t>(config_.fetch_bytes_max);
  request.isolation_level = static_cast<std::int8_t>(config_.isolation);
  request.rack_id = config_.rack;

  for (const Asked& one : asked) {
    if (one.from_leader)
      // This affects all partitions of the request, but it is harmless to read the other partitions
      // from the leader too.
      request.rack_id.clear();
    if (request.topics.empty() || request.topics.back().topic != one.partition.topic) {
      request.topics.push_back({one.partition.topic, one.leader.topic_id, {}});
    }
    FetchRequest::Topic::Partition partition;
    partition.partition = one.partition.partition;
    partition.current_leader_epoch = one.leader.epoch;
    partition.fetch_offset = one.position;
    partition.last_fetched_epoch = one.last_epoch;
    partition.partition_max_bytes = static_cast<std::int32_t>(config_.partition_bytes_max);
    request.topics.back().partitions.push_back(partition);
  }
  return request;
}

void Consumer::fetch(std::int32_t broker, const std::vector<Asked>& asked,
                     const FetchSession::Round& round) {
  CallOptions options{.broker_may_wait = config_.fetch_wait_max};
  const auto lacks_topic_id = [](const Asked& one) { return one.leader.topic_id.is_zero(); };
  if (round.lacks_topic_id || std::ranges::any_of(asked, lacks_topic_id))
    options.version_max = last_version_with_names;

  const ClientResult<FetchResponse> response =
      cluster_.call(broker, request_for(asked, round), options, Lane::fetch);
  if (!response && response.error().is_cancelled()) return;
  FetchSession& session = sessions_[broker];
  if (!response) return fail_fetch(session, asked, round, response.error());
  if (response->error_code != ErrorCode::none)
    return fail_fetch(session, asked, round, ClientError(response->error_code, "Fetch"));

  // If the session has ended meanwhile, the next request fetches its records again.
  std::size_t next = 0;
  bool has_diverged = false;  // The session would not repeat the partition's end.
  for (const auto& topic : response->responses) {
    for (const auto& said : topic.partitions) {
      const Asked* const one = round.is_incremental()
                                   ? session.find(topic, said.partition_index)
                                   : find_asked(asked, next, topic, said.partition_index);
      if (one != nullptr) accept(broker, *one, said);
      has_diverged = has_diverged || said.diverging_epoch.epoch >= 0;
    }
  }
  if (round.epoch != fetch_cache::closing_epoch &&
      (!session.finish(round, *response) || has_diverged))
    end_session(session);
}

void Consumer::fail_fetch(FetchSession& session, const std::vector<Asked>& asked,
                          const FetchSession::Round& round, const ClientError& error) {
  const bool is_in_session = round.is_incremental() && !session.has_ended_since(round);
  const std::vector<Asked> failed = is_in_session ? session.partitions() : asked;
  end_session(session);
  // A broker may end a session at any time, which is no reason to pause.
  if (round.is_incremental() && has_lost_session(error)) return;
  for (const Asked& one : failed) {
    if (Partition* partition = still_asked(one.partition, one.assignment); partition != nullptr)
      fail(*partition, one.partition, error);
  }
}

/// Applies one partition of a fetch response. Ignores it if the partition was reassigned or its
/// position changed during the request.
void Consumer::accept(std::int32_t broker, const Asked& asked,
                      const FetchResponse::Topic::Partition& said) {
  Partition* partition = still_asked(asked.partition, asked.assignment);
  if (partition == nullptr || partition->target.has_value() ||
      partition->position != asked.position)
    return;

  if (said.error_code != ErrorCode::none && broker != asked.leader.broker) {
    // If a follower returns any error, for example because it lacks the offset, the consumer falls
    // back to the leader.
    return fail(
        *partition, asked.partition,
        ClientError(ErrorCode::offset_not_available, std::string(to_string(said.error_code))));
  }

  if (said.error_code == ErrorCode::none && said.diverging_epoch.epoch >= 0) {
    return accept_divergence(*partition, asked.partition, said.diverging_epoch);
  }
  if (said.error_code == ErrorCode::none && said.preferred_read_replica >= 0) {
    // The metadata may not list this broker yet. In that case the next fetch fails at once, and the
    // metadata is refreshed.
    partition->near = said.preferred_read_replica;
    partition->near_epoch = asked.leader.epoch;
    partition->near_until = after(clock_.now(), config_.cluster.metadata_age_max);
    return;
  }

  if (said.error_code == ErrorCode::offset_out_of_range &&
      config_.offset_reset != OffsetReset::none) {
    trace_.emit(reset_point,
                {{"partition", to_string(asked.partition)}, {"position", asked.position}});
    partition->target = reset_position();
    partition->last_epoch = -1;
    return;
  }
  if (said.error_code != ErrorCode::none)
    return fail(*partition, asked.partition,
                ClientError(said.error_code, to_string(asked.partition)));

  partition->end = config_.isolation == Isolation::read_committed ? said.last_stable_offset
                                                                  : said.high_watermark;
  std::vector<FetchedBatches::Aborted> aborted;
  if (config_.isolation == Isolation::read_committed && said.aborted_transactions.has_value())
    aborted = *said.aborted_transactions;
  Result<FetchedBatches> fetched =
      FetchedBatches::cut(said.records.joined(), asked.position, std::move(aborted));
  if (!fetched) {
    // The response is well-formed, but its records are not. A new connection would return the same
    // records.
    ClientError error(ErrorCode::corrupt_message,
                      to_string(asked.partition) + ": " + to_string(fetched.error()));
    return fail(*partition, asked.partition, std::move(error));
  }

  partition->fetched = *std::move(fetched);
  if (!partition->fetched.empty()) fed_last_[broker] = asked.partition;
  partition->topic_id = asked.leader.topic_id;
  partition->leader_epoch = asked.leader.epoch;
  partition->failures = 0;
}

/// Handles the loss of records that the consumer has already read, for example after an unclean
/// election. If `offset_reset` is set, the consumer continues where the logs diverge, and so reads
/// the replacement records.
void Consumer::accept_divergence(Partition& partition, const TopicPartition& name,
                                 const FetchResponse::Topic::Partition::EpochEndOffset& parts_at) {
  trace_.emit(truncated_point, {{"partition", to_string(name)},
                                {"position", partition.position},
                                {"end", parts_at.end_offset}});
  if (config_.offset_reset == OffsetReset::none) {
    const std::string where =
        to_string(name) + ": what was read after offset " + std::to_string(parts_at.end_offset);
    return fail(partition, name,
                ClientError(ErrorCode::offset_out_of_range, where + " is not in the log any more"));
  }
  partition.position = std::min(partition.position, parts_at.end_offset);
  partition.last_epoch = parts_at.epoch;
}

/// Handles a partition's error. Either retries after a pause, or reports the error to the user at
/// the next poll.
void Consumer::fail(Partition& partition, const TopicPartition& name, ClientError error) {
  ++partition.failures;
  // The Java client pauses before it connects to the same broker again, but not before it fetches
  // from a new leader.
  const bool grows = !config_.cluster.like_java || !error.is_transport();
  partition.not_before = after(clock_.now(), cluster_.retry_delay(grows ? partition.failures : 1));
  partition.fetched = {};
  if (partition.near_until > clock_.now())
    partition.far_until = after(clock_.now(), leader_fallback_time);
  partition.near_until = {};
  if (error.wants_metadata()) cluster_.mark_stale(name.topic);

  const bool is_corrupt = error.code == ErrorCode::corrupt_message;
  if (is_corrupt)
    trace_.emit(corrupt_point, {{"partition", to_string(name)},
                                {"position", partition.position},
                                {"error", to_string(error)}});
  if (error.retriable() && !is_corrupt) {
    retrying_ = std::move(error);
  } else {
    partition.error = std::move(error);
  }
}

}  // namespace faultline::client
