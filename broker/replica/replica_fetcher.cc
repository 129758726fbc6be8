#include "broker/replica/replica_fetcher.h"

#include <algorithm>
#include <utility>

#include "broker/replica/trace_points.h"

namespace faultline {
namespace {

constexpr TracePoint fetch_failed{"fetcher.failed", TraceLevel::debug};

// While a log is late, others are fetched for without waiting at the leader for longer than this, and the late ones are waited
// for no longer than this before the others go on without them.
constexpr Duration late_log_timeout = 20ms;

// Less is not asked for: a whole batch comes in any case.
constexpr std::int32_t least_bytes_max = 64 << 10;
// After a response that came too late, half as much; after one that came in time, more by this part of it.
constexpr std::int32_t growth = 16;

}  // namespace

ReplicaFetcher::ReplicaFetcher(Env& env, const Peers& peers, const FetcherConfig& config, BrokerId leader,
                               CatchUpThrottle& throttle)
    : env_(env), peers_(peers), config_(config), leader_(leader), throttle_(throttle), bytes_max_(config.bytes_max) {}

void ReplicaFetcher::add(Partition& partition) {
  // During a fetch the partition may have been removed and created again: the entry may be the old one.
  partitions_.insert_or_assign(partition.id(), partition.shared_from_this());
  news_.set();
  // After a failover, producers wait until this partition is fetched. It must not wait for the long poll of idle ones.
  if (waiting_ == nullptr || partition.fetch_due(leader_) == no_deadline) return;
  // The fetcher also interrupts a request of an older epoch: only a write shows that a power loss has ended the connection.
  const auto asked = waiting_->asked.find(partition.id());
  if (asked != waiting_->asked.end() && asked->second.position.leader_epoch == partition.leader_epoch()) return;
  waiting_ = nullptr;
  if (peers_.interrupt_fetch) peers_.interrupt_fetch(leader_);
}

void ReplicaFetcher::run() {
  for (;;) {
    if (!wait_for_logs()) return;
    news_.reset();
    Round round = gather();
    if (round.asked.empty()) {
      const Result<> woken = news_.wait(round.next_due);
      if (!woken && woken.error() == Errc::cancelled) return;
      continue;
    }
    // The request waits at the leader only until another partition can join.
    const Time now = env_.clock.now();
    const Duration wait = std::min(config_.wait_max, std::max(Duration(0), round.next_due - now));
    round.request.max_wait_ms = static_cast<std::int32_t>(std::chrono::ceil<std::chrono::milliseconds>(wait).count());
    const Time deadline = after(now, wait + config_.timeout);
    if (wait > late_log_timeout) waiting_ = &round;
    Result<protocol::FetchResponse> response = peers_.fetch(leader_, round.request, deadline);
    waiting_ = nullptr;
    if (!response && response.error() == Errc::cancelled) return;
    if (env_.buggify.fires("fetcher.lose_answer")) response = Error(Errc::connection_reset);
    const bool answered = response && response->error_code == ErrorCode::none;
    if (answered) {
      ask_for_more();
      take_in(round, *response);
      continue;
    }
    if (!response && response.error() == Errc::timed_out) ask_for_less();
    const std::string_view why = response ? protocol::to_string(response->error_code) : to_string(response.error().code);
    env_.trace.emit(fetch_failed, {{"leader", leader_}, {"why", why}});
    for (auto& [id, asked] : round.asked) asked.partition->fetch_failed(asked.position);
  }
}

void ReplicaFetcher::ask_for_less() { bytes_max_ = std::max(bytes_max_ / 2, std::min(least_bytes_max, config_.bytes_max)); }

void ReplicaFetcher::ask_for_more() { bytes_max_ += std::min(std::max(bytes_max_ / growth, 1), config_.bytes_max - bytes_max_); }

// Partitions that were fetched together can usually be fetched together again.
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
  return std::ranges::any_of(partitions_, [&](const auto& entry) { return entry.second->waits_for_disk(leader_); });
}

ReplicaFetcher::Round ReplicaFetcher::gather() {
  std::erase_if(partitions_, [&](const auto& entry) { return entry.second->leader() != leader_; });
  Round round;
  round.request.replica_state = {config_.self, broker_epoch_};
  round.request.min_bytes = 1;
  round.request.max_bytes = bytes_max_;
  if (broker_epoch_ == metadata::no_broker_epoch) return round;
  const Time now = env_.clock.now();
  const auto add_range = [&](auto from, auto to, bool in_sync) {
    for (; from != to; ++from) {
      if (from->second->in_sync() == in_sync) add_to(round, from->first, from->second, now);
    }
  };
  for (const bool in_sync : {!late_first_, late_first_}) {
    const auto first = partitions_.lower_bound(start_at_[in_sync]);
    add_range(first, partitions_.end(), in_sync);
    add_range(partitions_.begin(), first, in_sync);
  }
  return round;
}

void ReplicaFetcher::add_to(Round& round, const TopicIdPartition& id, const std::shared_ptr<Partition>& partition, Time now) {
  Time due = partition->fetch_due(leader_);
  // An administrator may lift the throttle long before it lets the partition go on, so the fetcher looks again meanwhile.
  if (due != no_deadline && partition->lacks_committed()) {
    due = std::max(due, std::min(throttle_.due(id, now), after(now, config_.wait_max)));
  }
  if (due > now) {
    round.next_due = std::min(round.next_due, partition->waits_for_disk(leader_) ? after(now, late_log_timeout) : due);
    return;
  }
  const replication::FetchPosition position = partition->fetch_position();
  auto& topics = round.request.topics;
  if (topics.empty() || topics.back().topic_id != id.topic_id) topics.emplace_back().topic_id = id.topic_id;
  auto& wanted = topics.back().partitions.emplace_back();
  wanted.partition = id.partition;
  wanted.current_leader_epoch = position.leader_epoch;
  wanted.fetch_offset = position.fetch_offset;
  wanted.last_fetched_epoch = position.last_fetched_epoch;
  wanted.log_start_offset = partition->log_start_offset();
  wanted.partition_max_bytes = config_.partition_bytes_max;
  round.asked[id] = {partition, position};
}

void ReplicaFetcher::take_in(Round& round, const protocol::FetchResponse& response) {
  bool in_sync_took = false;
  bool late_took = false;
  for (const auto& topic : response.responses) {
    for (const auto& result : topic.partitions) {
      const TopicIdPartition id{topic.topic_id, result.partition_index};
      const auto asked = round.asked.find(id);
      if (asked == round.asked.end()) continue;
      Partition& partition = *asked->second.partition;
      if (!result.records.empty()) {
        if (!partition.in_sync()) throttle_.took(id, static_cast<std::int64_t>(result.records.size()), env_.clock.now());
        (partition.in_sync() ? in_sync_took : late_took) = true;
        // The leader stops at the first partition that does not fit. The next request starts there.
        start_at_[partition.in_sync()] = {id.topic_id, id.partition + 1};
      }
      if (result.error_code != ErrorCode::none) {
        emit_event(env_.trace, FetchRefused{partition.name(), protocol::to_string(result.error_code),
                                            asked->second.position.leader_epoch, partition.leader_epoch()});
      }
      partition.fetched(asked->second.position, result);
      round.asked.erase(asked);
    }
  }
  for (auto& [id, asked] : round.asked) asked.partition->fetch_failed(asked.position);
  late_first_ = in_sync_took && !late_took && !late_first_;
}

}  // namespace faultline
