#include "broker/replica/replica_fetcher.h"

#include <algorithm>
#include <utility>

#include "broker/replica/trace_points.h"

namespace faultline {
namespace {

constexpr TracePoint fetch_failed{"fetcher.failed", TraceLevel::debug};

// The fetcher waits at most this long for a slow log before it continues with the other logs. While
// a log is slow, fetch requests also wait at most this long at the leader.
constexpr Duration late_log_timeout = 20ms;

// The size limit does not shrink below this value, because a response contains a whole batch
// anyway.
constexpr std::int32_t least_bytes_max = 64 << 10;
// A late response halves the size limit. A timely response raises the limit by 1 / `growth`.
constexpr std::int32_t growth = 16;

// A request names 100 newcomers, or so many that 16 requests could name all partitions.
constexpr std::size_t newcomers_per_request = 100;
constexpr std::size_t requests_for_newcomers_max = 16;
// It also names all that have waited this long. The leader must hear of each well within the lag
// time, and a request can take seconds on a slow network.
constexpr Duration newcomer_wait_max = 1s;

}  // namespace

ReplicaFetcher::ReplicaFetcher(Env& env, const Peers& peers, const FetcherConfig& config,
                               BrokerId leader, CatchUpThrottle& throttle)
    : env_(env),
      peers_(peers),
      config_(config),
      leader_(leader),
      throttle_(throttle),
      bytes_max_(config.bytes_max) {}

void ReplicaFetcher::add(Partition& partition) {
  // Overwrite any existing entry, because the partition may have been deleted and recreated during
  // a fetch.
  if (active_.insert_or_assign(partition.id(), partition.shared_from_this()).second) {
    at_rest_.erase(partition.id());
    queued_.erase(partition.id());
  }
  news_.set();

  // After a failover, producers wait until this partition is fetched. So the partition must not
  // wait for the long poll of idle partitions.
  if (!waiting_ || partition.fetch_due(leader_) == no_deadline) return;
  // Interrupt even a request that carries an older leader epoch. A power loss may have killed the
  // connection, and only a write would detect that.
  const auto asked = asked_.find(partition.id());
  if (asked != asked_.end() && asked->second.position.leader_epoch == partition.leader_epoch())
    return;
  waiting_ = false;
  if (peers_.interrupt_fetch) peers_.interrupt_fetch(leader_);
}

void ReplicaFetcher::note_new_role(const TopicIdPartition& id, bool is_in_use) {
  newcomers_.erase(id);
  if (!is_in_use && active_.contains(id)) newcomers_.insert(id);
}

void ReplicaFetcher::look_at(const Partition& partition) {
  if (!active_.contains(partition.id())) active_.insert(at_rest_.extract(partition.id()));
}

void ReplicaFetcher::report_unwritable(const TopicIdPartition& id, std::int32_t leader_epoch) {
  unwritable_[id] = leader_epoch;
  news_.set();
}

void ReplicaFetcher::run() {
  for (;;) {
    if (!wait_for_logs()) return;
    news_.reset();
    Round round = gather();
    if (asked_.empty() && round.request.unwritable.empty()) {
      end_session();
      const Result<> woken = news_.wait(round.next_due);
      if (!woken && woken.error() == Errc::cancelled) return;
      continue;
    }

    // End the long poll when the next omitted partition is due to be fetched.
    const Time now = env_.clock.now();
    const Duration wait =
        asked_.empty() ? Duration(0)
                       : std::min(config_.wait_max, std::max(Duration(0), round.next_due - now));
    round.request.max_wait_ms =
        static_cast<std::int32_t>(std::chrono::ceil<std::chrono::milliseconds>(wait).count());
    const Time deadline = after(now, wait + config_.timeout);

    waiting_ = wait > late_log_timeout;
    Result<protocol::FetchResponse> response = peers_.fetch(leader_, round.request, deadline);
    waiting_ = false;
    if (!response && response.error() == Errc::cancelled) return;

    if (env_.buggify.fires("fetcher.lose_answer")) response = Error(Errc::connection_reset);
    if (response && response->error_code == ErrorCode::none) {
      ask_for_more();
      take_in(round, *response);
    } else {
      take_in_failure(response);
    }
  }
}

void ReplicaFetcher::take_in_failure(const Result<protocol::FetchResponse>& response) {
  if (!response && response.error() == Errc::timed_out) ask_for_less();
  const std::string_view why =
      response ? protocol::to_string(response->error_code) : to_string(response.error().code);
  env_.trace.emit(fetch_failed, {{"leader", leader_}, {"why", why}});
  // A leader may end a session at any time, which is no reason to pause.
  const bool lost_only_session = response && session_epoch_ != fetch_cache::opening_epoch;
  if (!lost_only_session) {
    for (auto& [id, asked] : asked_) asked.partition->fetch_failed(asked.position);
  }
  end_session();
}

void ReplicaFetcher::end_session() {
  session_epoch_ = fetch_cache::opening_epoch;
  active_.merge(at_rest_);
  asked_.clear();
  bounds_.clear();
}

void ReplicaFetcher::ask_for_less() {
  bytes_max_ = std::max(bytes_max_ / 2, std::min(least_bytes_max, config_.bytes_max));
}

void ReplicaFetcher::ask_for_more() {
  bytes_max_ += std::min(std::max(bytes_max_ / growth, 1), config_.bytes_max - bytes_max_);
}

// Waits briefly for busy logs, because partitions that were fetched together can usually be fetched
// together again.
Result<> ReplicaFetcher::wait_for_logs() {
  const Time give_up = after(env_.clock.now(), late_log_timeout);
  while (any_busy()) {
    news_.reset();
    const Result<> woken = news_.wait(give_up);
    if (!woken && woken.error() == Errc::timed_out) return {};
    TRY(woken);
  }
  return {};
}

bool ReplicaFetcher::any_busy() const {
  return std::ranges::any_of(
      active_, [&](const auto& entry) { return entry.second->waits_for_disk(leader_); });
}

/// Builds the next fetch request.
ReplicaFetcher::Round ReplicaFetcher::gather() {
  if (std::exchange(session_broker_epoch_, broker_epoch_) != broker_epoch_) end_session();
  Round round;
  std::erase_if(active_, [&](const auto& entry) {
    const bool has_left = entry.second->leader() != leader_;
    if (!has_left) return false;
    forget(round, entry.first);
    newcomers_.erase(entry.first);
    return true;
  });

  round.request.replica_state = {config_.self, broker_epoch_};
  round.request.min_bytes = 1;
  round.request.max_bytes = bytes_max_;
  round.request.session_id = session_id_;
  round.request.session_epoch = session_epoch_;
  if (session_epoch_ != fetch_cache::opening_epoch &&
      env_.buggify.fires("fetcher.wrong_session_epoch"))
    round.request.session_epoch = fetch_cache::next_epoch(session_epoch_);
  if (broker_epoch_ == metadata::no_broker_epoch) return round;

  for (const auto& [id, leader_epoch] : std::exchange(unwritable_, {}))
    round.request.unwritable.push_back({id.topic_id, id.partition, leader_epoch});

  const Time now = env_.clock.now();
  const std::vector<TopicIdPartition> queued = queue_newcomers(now);
  admit_newcomers(now);
  // A request must not both name and forget a partition.
  for (const TopicIdPartition& id : queued) {
    if (queued_.contains(id)) forget(round, id);
  }
  if (!turns_.empty()) round.next_due = turns_.begin()->first;

  const auto add_range = [&](auto from, auto to, bool in_sync) {
    for (; from != to; ++from) {
      if (from->second->in_sync() == in_sync) add_to(round, from->first, from->second, now);
    }
  };
  for (const bool in_sync : {!late_first_, late_first_}) {
    const auto first = active_.lower_bound(start_at_[in_sync]);
    add_range(first, active_.end(), in_sync);
    add_range(active_.begin(), first, in_sync);
  }
  return round;
}

/// Moves the active newcomers to the end of the queue, and returns them. They have just been added,
/// or the last request has failed for them.
std::vector<TopicIdPartition> ReplicaFetcher::queue_newcomers(Time now) {
  std::vector<TopicIdPartition> moved;
  if (newcomers_.empty()) return moved;
  for (const auto& [id, partition] : active_) {
    const Time due = partition->fetch_due(leader_);
    if (due == no_deadline || !newcomers_.contains(id)) continue;
    turns_.emplace(std::max(due, now), id);
    moved.push_back(id);
  }
  for (const TopicIdPartition& id : moved) queued_.insert(active_.extract(id));
  return moved;
}

void ReplicaFetcher::admit_newcomers(Time now) {
  const std::size_t partitions = active_.size() + at_rest_.size() + queued_.size();
  std::size_t room = std::max(newcomers_per_request, partitions / requests_for_newcomers_max + 1);
  while (!turns_.empty() && now - turns_.begin()->first >= (room > 0 ? 0s : newcomer_wait_max)) {
    if (active_.insert(queued_.extract(turns_.begin()->second)).inserted && room > 0) --room;
    turns_.erase(turns_.begin());
  }
  ENSURE(queued_.size() <= turns_.size());
}

/// Removes the partition from the leader's fetch session.
void ReplicaFetcher::forget(Round& round, const TopicIdPartition& id) {
  if (asked_.erase(id) == 0) return;
  bounds_.erase(id);
  auto& topics = round.request.forgotten_topics_data;
  if (topics.empty() || topics.back().topic_id != id.topic_id)
    topics.emplace_back().topic_id = id.topic_id;
  topics.back().partitions.push_back(id.partition);
}

void ReplicaFetcher::add_to(Round& round, const TopicIdPartition& id,
                            const std::shared_ptr<Partition>& partition, Time now) {
  Time due = partition->fetch_due(leader_);
  // An administrator may remove the throttle long before its delay ends, so the fetcher checks
  // again periodically.
  if (due != no_deadline && partition->lacks_committed()) {
    due = std::max(due, std::min(throttle_.due(id, now), after(now, config_.wait_max)));
  }
  if (due > now) {
    round.next_due = std::min(
        round.next_due, partition->waits_for_disk(leader_) ? after(now, late_log_timeout) : due);
    return forget(round, id);
  }

  const replication::FetchPosition position = partition->fetch_position();
  auto& topics = round.request.topics;
  if (topics.empty() || topics.back().topic_id != id.topic_id)
    topics.emplace_back().topic_id = id.topic_id;
  auto& wanted = topics.back().partitions.emplace_back();
  wanted.partition = id.partition;
  wanted.current_leader_epoch = position.leader_epoch;
  wanted.fetch_offset = position.fetch_offset;
  wanted.last_fetched_epoch = position.last_fetched_epoch;
  wanted.log_start_offset = partition->log_start_offset();
  wanted.partition_max_bytes = config_.partition_bytes_max;

  asked_[id] = {partition, position, wanted.log_start_offset};
  round.named.insert(id);
}

void ReplicaFetcher::take_in(Round& round, const protocol::FetchResponse& response) {
  bool in_sync_got_records = false;
  bool lagging_got_records = false;
  for (const auto& topic : response.responses) {
    for (const auto& result : topic.partitions) {
      maybe_yield_briefly();
      const TopicIdPartition id{topic.topic_id, result.partition_index};
      const auto asked = asked_.find(id);
      if (asked == asked_.end()) continue;
      Partition& partition = *asked->second.partition;
      round.named.erase(id);
      look_at(partition);
      if (result.error_code == ErrorCode::none) newcomers_.erase(id);

      if (result.error_code == ErrorCode::none &&
          result.diverging_epoch == decltype(result.diverging_epoch){}) {
        bounds_[id] = {result.high_watermark, result.log_start_offset};
      } else {
        bounds_.erase(id);
      }

      if (!result.records.empty()) {
        if (!partition.in_sync())
          throttle_.took(id, static_cast<std::int64_t>(result.records.size()), env_.clock.now());
        (partition.in_sync() ? in_sync_got_records : lagging_got_records) = true;
        // The leader stops at the first partition that does not fit. The next request starts there.
        start_at_[partition.in_sync()] = {id.topic_id, id.partition + 1};
      }

      if (result.error_code != ErrorCode::none) {
        emit_event(env_.trace,
                   FetchRefused{partition.name(), protocol::to_string(result.error_code),
                                asked->second.position.leader_epoch, partition.leader_epoch()});
      }
      partition.fetched(asked->second.position, result);
    }
  }
  for (const TopicIdPartition& id : round.named) {
    maybe_yield_briefly();
    take_in_omitted(id);
  }

  // If only in-sync partitions got records, let out-of-sync partitions go first for one request.
  late_first_ = in_sync_got_records && !lagging_got_records && !late_first_;
  session_id_ = response.session_id;
  session_epoch_ = fetch_cache::next_epoch(session_epoch_);
  if (session_id_ == fetch_cache::no_session) end_session();
}

// If the response omits a partition, the leader has no new records for it, and the bounds that the
// leader last reported still apply.
void ReplicaFetcher::take_in_omitted(const TopicIdPartition& id) {
  const Asked& asked = asked_.at(id);
  Partition& partition = *asked.partition;
  const auto bounds = bounds_.find(id);
  if (bounds == bounds_.end()) return partition.fetch_failed(asked.position);
  newcomers_.erase(id);

  protocol::FetchResponse::Topic::Partition repeated;
  repeated.high_watermark = bounds->second.high_watermark;
  repeated.log_start_offset = bounds->second.log_start;
  partition.fetched(asked.position, repeated);
  if (active_.at(id) != asked.partition || partition.fetch_due(leader_) > env_.clock.now()) return;

  // This replica may still be deleting records below the leader's log start, and the deletion may
  // fail. Each response triggers another attempt.
  const bool has_deleted = partition.log_start_offset() >= repeated.log_start_offset;
  const bool is_as_asked = partition.fetch_position() == asked.position &&
                           partition.log_start_offset() == asked.log_start;
  if (has_deleted && is_as_asked) at_rest_.insert(active_.extract(id));
}

}  // namespace faultline
