// A state epoch recurs only after 2^31 records of the log. An older program skips both tags with
// the log's epochs, and drops them when it writes the state. If the coordinator has not seen a
// topic's deletion, its state stays until offsets.retention.minutes after its last change.
#include "broker/coordinator/group/share/share_states.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "broker/catalog/bugs.h"
#include "broker/catalog/probes.h"
#include "broker/coordinator/group/share/share_ranges.h"

namespace faultline::group {
namespace {

/// Each state pays for some ranges in advance, so that a group goes on when the budget is used up.
std::size_t share_state_bytes(const GroupContext& context, std::size_t range_count) {
  constexpr std::size_t prepaid_ranges = 16;
  return 192 + context.group_id.size() + sizeof(protocol::ShareLogEpoch) * stored_epochs_max +
         sizeof(protocol::ShareStateBatch) * std::max(range_count, prepaid_ranges);
}

Key share_state_key(const std::string& group_id, const TopicIdPartition& partition) {
  return {group_id, RecordType::share_state, faultline::to_string(partition.topic_id),
          partition.partition};
}

/// Unlike a counter, the log's offset does not begin again when the group is deleted.
std::int32_t new_state_epoch(const GroupContext& context) {
  return static_cast<std::int32_t>(context.step.base_offset % INT32_MAX + 1);
}

/// Notes a leader whose log epochs are unknown. Its log has no records of a higher epoch.
void set_leader_without_epochs(ShareStateValue& state, std::int32_t leader_epoch) {
  if (leader_epoch <= state.leader_epoch) return;
  state.leader_epoch = state.record_epoch_max = leader_epoch;
  state.log_epochs.clear();
}

bool is_valid_state(const ShareStateValue& value) {
  const LogEpochs& epochs = value.log_epochs;
  if (epochs.size() > stored_epochs_max) return false;
  if (!epochs.empty() && !are_well_formed(epochs, value.leader_epoch)) return false;
  if (value.ranges.empty()) return value.start_offset >= no_start_offset;
  return value.start_offset >= 0 && value.start_offset <= value.ranges.front().first_offset &&
         are_well_formed(value.ranges);
}

}  // namespace

bool ShareStates::restore(const GroupContext& context, const Key& key, ShareStateValue value) {
  const Result<Uuid> topic = parse_uuid(key.name);
  if (!topic || faultline::to_string(*topic) != key.name || !is_valid_state(value)) return false;
  bytes_ += share_state_bytes(context, value.ranges.size());
  entries_[{*topic, key.partition}] = std::move(value);
  return true;
}

const ShareStateValue* ShareStates::find(const TopicIdPartition& partition) const {
  const auto found = entries_.find(partition);
  return found == entries_.end() ? nullptr : &found->second;
}

bool ShareStates::has_topic(const Uuid& topic) const {
  const auto first = entries_.lower_bound({topic, 0});
  return first != entries_.end() && first->first.topic_id == topic;
}

// A partition that is added to a known topic starts at 0, because producers may write to it before
// a member fetches from it. So does a topic that is made, or made again, under a subscription.
Outcome<> ShareStates::initialise(GroupContext& context, const std::vector<Uuid>& topics,
                                  bool are_subscribed) {
  StartOffsets starts;
  for (const Uuid& topic : topics) {
    bool is_known = are_subscribed || has_topic(topic);
    // Known bug: share.auto.offset.reset applies to an added partition, which skips its records.
    if (bug(bugs::kafka_20742)) is_known = false;
    for (const metadata::PartitionRecord& one : context.step.image.topic(topic)->partitions) {
      if (entries_.contains({topic, one.partition})) continue;
      if (has_topic(topic)) reachable(probes::share_partition_added);
      starts[{topic, one.partition}] = is_known ? 0 : no_start_offset;
    }
  }
  return reset(context, starts);
}

Outcome<> ShareStates::reset(GroupContext& context, const StartOffsets& starts) {
  std::size_t added = 0;
  for (const auto& [partition, start] : starts) added += 1 - entries_.count(partition);
  TRY(context.check_write(starts.size() * (context.group_id.size() + sizeof(TopicIdPartition)),
                          "the keys of the share-partitions"));
  TRY(context.grow(0, added * share_state_bytes(context, 0)));

  for (const auto& [partition, start] : starts) {
    const ShareStateValue* before = find(partition);
    ShareStateValue next{new_state_epoch(context), before == nullptr ? 0 : before->leader_epoch,
                         start};
    // The offset means the log of today, which may be lost before a leader loads the state.
    const metadata::PartitionRecord* known =
        context.step.image.partition(partition.topic_id, partition.partition);
    next.record_epoch_max = std::max(next.leader_epoch, known == nullptr ? 0 : known->leader_epoch);
    store(context, partition, std::move(next));
  }
  return {};
}

Outcome<const ShareStateValue*> ShareStates::check_leader(const GroupContext& context,
                                                          const TopicIdPartition& partition,
                                                          std::int32_t leader_epoch) const {
  const ShareStateValue* stored = find(partition);
  if (stored == nullptr) return ApiError(ErrorCode::unknown_topic_or_partition);
  // The metadata may be behind the stored epoch, or ahead of it.
  const metadata::PartitionRecord* known =
      context.step.image.partition(partition.topic_id, partition.partition);
  if (leader_epoch >= std::max(stored->leader_epoch, known == nullptr ? 0 : known->leader_epoch))
    return stored;
  reachable(probes::share_leader_fenced);
  return ApiError(ErrorCode::fenced_leader_epoch);
}

Outcome<ShareStates::Loaded> ShareStates::read(GroupContext& context,
                                               const TopicIdPartition& partition,
                                               std::int32_t leader_epoch, const LogEpochs& log) {
  Loaded loaded{TRY(check_leader(context, partition, leader_epoch))};
  if (!log.empty() && !are_well_formed(log, leader_epoch))
    return ApiError(ErrorCode::invalid_request);
  // A log only grows during one leader epoch, so a second read has nothing to compare.
  const bool has_compared = log.empty() || !loaded.state->log_epochs.empty();
  if (leader_epoch == loaded.state->leader_epoch && has_compared) return loaded;

  ShareStateValue next = *loaded.state;
  if (log.empty()) {
    set_leader_without_epochs(next, leader_epoch);
  } else {
    const SharePosition position = position_of(next);
    const std::int64_t end = valid_end(position, log);
    // Known bug: the state keeps its offsets, and so skips the new records that have got them.
    if (end < position.end_offset && !bug(bugs::queue_ignores_truncation)) {
      cut_at(next, end);
      next.state_epoch = new_state_epoch(context);
      loaded.cut_offset = end;
    }
    next.leader_epoch = leader_epoch;
    next.log_epochs = epochs_to_store(log, next.start_offset);
    next.record_epoch_max = -1;
  }

  // A cut only frees memory, and the epochs are paid in advance.
  store(context, partition, std::move(next));
  return loaded;
}

Outcome<> ShareStates::write(GroupContext& context, const Uuid& topic, const Write& written) {
  const TopicIdPartition partition{topic, written.partition};
  const ShareStateValue& stored = *TRY(check_leader(context, partition, written.leader_epoch));
  if (written.state_epoch != stored.state_epoch) return ApiError(ErrorCode::fenced_state_epoch);
  if (!are_well_formed(written.state_batches)) return ApiError(ErrorCode::invalid_request);

  const std::int64_t start = std::max(stored.start_offset, written.start_offset);
  ShareStateValue next{stored.state_epoch,
                       stored.leader_epoch,
                       start,
                       stored.written_ms,
                       joined_ranges(stored.ranges, written.state_batches, start),
                       stored.log_epochs,
                       stored.record_epoch_max};
  set_leader_without_epochs(next, written.leader_epoch);
  if (next == stored) return {};
  if (start == no_start_offset && !next.ranges.empty()) return ApiError(ErrorCode::invalid_request);
  if (next.ranges.size() > share_ranges_max) return ApiError(ErrorCode::group_max_size_reached);
  TRY(context.grow(share_state_bytes(context, stored.ranges.size()),
                   share_state_bytes(context, next.ranges.size())));
  store(context, partition, std::move(next));
  return {};
}

void ShareStates::store(GroupContext& context, const TopicIdPartition& partition,
                        ShareStateValue value) {
  ENSURE(is_valid_state(value));
  value.written_ms = context.step.wall_ms;
  const auto [at, is_new] = entries_.try_emplace(partition);
  if (!is_new) bytes_ -= share_state_bytes(context, at->second.ranges.size());
  bytes_ += share_state_bytes(context, value.ranges.size());
  at->second = ShareStateValue(value);  // A new copy has no spare capacity, which is not charged.
  context.step.write(encode({share_state_key(context.group_id, partition), std::move(value)}));
}

ShareStates::Entries::iterator ShareStates::erase(GroupContext& context, Entries::iterator at) {
  context.step.write(encode({share_state_key(context.group_id, at->first), std::nullopt}));
  bytes_ -= share_state_bytes(context, at->second.ranges.size());
  return entries_.erase(at);
}

bool ShareStates::erase_topic(GroupContext& context, const Uuid& topic) {
  const bool had_state = has_topic(topic);
  while (has_topic(topic)) erase(context, entries_.lower_bound({topic, 0}));
  return had_state;
}

void ShareStates::erase_deleted_topics(GroupContext& context) {
  const metadata::ClusterImage& image = context.step.image;
  const std::int64_t horizon_ms =
      context.step.expiry_ms() - std::int64_t{context.config.offsets_retention_minutes} * 60'000;
  for (auto at = entries_.begin(); at != entries_.end();) {
    const Uuid& topic = at->first.topic_id;
    const bool has_expired = image.topic(topic) == nullptr && at->second.written_ms <= horizon_ms;
    at = has_expired || image.was_deleted(topic) ? erase(context, at) : std::next(at);
  }
}

void ShareStates::erase_all(GroupContext& context) {
  while (!entries_.empty()) erase(context, entries_.begin());
  ENSURE(bytes_ == 0);
}

void ShareStates::add_records(const std::string& group_id, std::vector<Record>& records) const {
  for (const auto& [partition, value] : entries_)
    records.push_back({share_state_key(group_id, partition), value});
}

}  // namespace faultline::group
