// Memory becomes scarce at three quarters of the budget: a further partition is refused, and the
// others have ten records in flight. When all is used, an acknowledgement that adds ranges beyond
// 32 is refused. For a group with more than 1/128 of the memory, these steps come at a half and at
// two thirds.
#include "broker/share/group_store.h"

#include <algorithm>
#include <type_traits>
#include <utility>

#include "broker/catalog/probes.h"
#include "broker/client/connection.h"
#include "broker/coordinator/common/key_partition.h"
#include "broker/coordinator/group_coordinator.h"
#include "broker/metadata/features.h"
#include "broker/metadata/topic_name.h"

namespace faultline::share {
namespace {

constexpr std::size_t bytes_per_group = 2 << 10;
constexpr std::size_t bytes_per_fiber = 12 << 10;

/// Closes `partition` if the coordinator's `error` is final.
void take_refusal(SharePartition& partition, ErrorCode error) {
  switch (error) {
    case ErrorCode::fenced_leader_epoch: partition.close(ErrorCode::not_leader_or_follower); break;
    case ErrorCode::fenced_state_epoch: partition.close(error); break;
    case ErrorCode::invalid_group_id:
    case ErrorCode::group_id_not_found:
    case ErrorCode::unknown_topic_or_partition:
      partition.close(ErrorCode::unknown_topic_or_partition);
      break;
    default: return partition.store_failed(error);
  }
  reachable(probes::share_state_fenced);
}

}  // namespace

GroupStore::GroupStore(Commons& commons, std::string id) : commons_(commons), id_(std::move(id)) {
  charge(0, bytes_per_group + id_.size());
}

GroupStore::~GroupStore() { charge(bytes_, 0); }

void GroupStore::charge(std::size_t before, std::size_t now) {
  ENSURE(before <= bytes_);
  bytes_ = bytes_ - before + now;
  commons_.bytes = commons_.bytes - before + now;
  ENSURE(bytes_ <= commons_.bytes);  // The broker's budget includes each group.
}

// Large groups stop growing before memory is scarce for the small ones.
std::size_t GroupStore::bytes_limit() const {
  const bool is_large = bytes_ > commons_.bytes_max / 128;
  return is_large ? commons_.bytes_max / 3 * 2 : commons_.bytes_max;
}

std::size_t GroupStore::free_ranges() const {
  return (bytes_limit() - std::min(bytes_limit(), commons_.bytes)) / sizeof(Range);
}

void GroupStore::drop_closed() {
  std::erase_if(partitions, [](const auto& one) { return !one.second->check_open(); });
}

const GroupConfig& GroupStore::config() {
  const metadata::ClusterImage& image = commons_.image;
  if (std::exchange(settings_as_of_, image.applied()) == image.applied()) return config_;
  config_ = effective_group_config(commons_.config, image, id_);
  const bool knows_dead_letters =
      level_of(image, metadata::share_version) >= metadata::share_version_of_dead_letters;
  rules_ = {
      .lock_duration = std::chrono::milliseconds(config_.share_record_lock_duration_ms),
      .delivery_limit = config_.share_delivery_count_limit,
      .locks_max = config_.share_partition_max_record_locks,
      .may_renew = config_.share_renew_acknowledge_enable,
      .has_dead_letters = knows_dead_letters && !config_.errors_deadletterqueue_topic_name.empty(),
      .read_committed = config_.share_isolation_level == "read_committed"};
  return config_;
}

const Rules& GroupStore::rules() {
  config();
  return rules_;
}

void GroupStore::start(std::string_view name, bool& is_running, void (GroupStore::*work)()) {
  if (std::exchange(is_running, true)) return;
  charge(0, bytes_per_fiber);
  commons_.tasks.spawn(name, [self = shared_from_this(), &is_running, work] {
    std::invoke(work, *self);
    self->charge(bytes_per_fiber, 0);
    is_running = false;
  });
}

void GroupStore::start_storing() {
  more_to_store_.notify_all();
  start("share state", is_storing_, &GroupStore::store_all);
}

void GroupStore::store_all() {
  while (!commons_.tasks.cancelled()) {
    drop_closed();
    if (const Batch batch = next_batch(); !batch.empty()) {
      const Outcome<> done = batch.front()->window() == nullptr ? read(batch) : write(batch);
      if (done) continue;
      for (const std::shared_ptr<SharePartition>& one : batch) one->store_failed(done.error().code);
      continue;
    }

    const Time retry = next_retry();
    if (retry == no_deadline) return;
    const Result<> woken = more_to_store_.wait(retry);
    if (!woken && woken.error() != Errc::timed_out) return;
  }
}

Time GroupStore::next_retry() {
  Time next = no_deadline;
  for (const auto& [id, one] : partitions) {
    if (one->needs_store()) next = std::min(next, one->retry_at());
  }
  return next;
}

/// Returns share-partitions that all need a read, or all a write. They take turns to be the first,
/// so that one that keeps failing does not starve the others.
GroupStore::Batch GroupStore::next_batch() {
  constexpr std::size_t elements_max = 10'000;
  Batch batch;
  std::size_t elements = 0;
  const Time now = commons_.env.clock.now();
  auto next = partitions.upper_bound(last_asked_);
  for (std::size_t i = 0; i < partitions.size() && elements < elements_max; ++i, ++next) {
    if (next == partitions.end()) next = partitions.begin();
    const Window* window = next->second->window();
    const bool fits = batch.empty() || (window == nullptr) == (batch.front()->window() == nullptr);
    if (!fits || !next->second->needs_store() || next->second->retry_at() > now) continue;
    if (batch.empty()) last_asked_ = next->first;
    batch.push_back(next->second);
    elements += 1 + (window == nullptr ? next->second->partition().log().epoch_starts().size()
                                       : window->ranges().size());
  }
  return batch;
}

/// Each topic of `request` has one partition, and so has each topic of the response. Suspends.
template <class Response, class Request>
Outcome<Response> GroupStore::ask(const Request& request) {
  const metadata::TopicImage* topic = commons_.image.topic(metadata::offsets_topic);
  if (topic == nullptr || topic->partitions.empty())
    return ApiError(ErrorCode::coordinator_not_available);
  const std::int32_t index = coordinator::partition_of_key(id_, topic->partitions.size());
  const BrokerId broker = commons_.image.partition(topic->id, index)->leader;
  if (broker == commons_.config.node_id) {
    if constexpr (std::is_same_v<Request, protocol::ReadShareGroupStateRequest>) {
      return commons_.groups.read_share_state(request);
    } else {
      return commons_.groups.write_share_state(request);
    }
  }

  const auto load = std::ranges::min_element(commons_.lane_loads);
  const int lane =
      coordinator::share_state_lanes.first + static_cast<int>(load - commons_.lane_loads.begin());
  const Time deadline = commons_.write_deadline();
  Response response;
  ++*load;
  if (const auto connection = commons_.connect({broker, lane}, deadline)) {
    if (auto received = (*connection)->call(request, {.deadline = deadline}))
      response = *std::move(received);
  }
  --*load;

  const auto has_one = [](const auto& result) { return result.partitions.size() == 1; };
  if (response.results.size() != request.topics.size() ||
      !std::ranges::all_of(response.results, has_one))
    return ApiError(ErrorCode::coordinator_not_available);
  return response;
}

Outcome<> GroupStore::read(const Batch& batch) {
  protocol::ReadShareGroupStateRequest request{id_};
  for (const std::shared_ptr<SharePartition>& one : batch) {
    const TopicIdPartition id = one->partition().id();
    request.topics.push_back({id.topic_id, {one->next_read()}});
  }
  const Time sent = commons_.env.clock.now();
  const auto response = TRY(ask<protocol::ReadShareGroupStateResponse>(request));

  for (std::size_t i = 0; i < batch.size(); ++i) {
    const auto& state = response.results[i].partitions.front();
    if (state.error_code != ErrorCode::none) {
      take_refusal(*batch[i], state.error_code);
    } else if (const Outcome<> loaded = batch[i]->load(state, sent); !loaded) {
      batch[i]->store_failed(loaded.error().code);
    }
  }
  return {};
}

Outcome<> GroupStore::write(const Batch& batch) {
  protocol::WriteShareGroupStateRequest request{id_};
  for (const std::shared_ptr<SharePartition>& one : batch)
    request.topics.push_back({one->partition().topic_id(), {one->next_write()}});
  const Time sent = commons_.env.clock.now();
  const auto response = TRY(ask<protocol::WriteShareGroupStateResponse>(request));

  for (std::size_t i = 0; i < batch.size(); ++i) {
    const ErrorCode error = response.results[i].partitions.front().error_code;
    if (error == ErrorCode::none) {
      batch[i]->stored(sent);
    } else {
      take_refusal(*batch[i], error);
    }
  }
  return {};
}

}  // namespace faultline::share
