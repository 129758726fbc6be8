#include <fmt/format.h>
#include <algorithm>

#include "base/check.h"
#include "broker/coordinator/group/group_machine.h"

namespace faultline::group {

GroupMachine::~GroupMachine() {
  for (const auto& [id, group] : groups_) memory_.resize(group.charged_bytes, 0);
}

const Group* GroupMachine::find(const std::string& group_id) const {
  const auto found = groups_.find(group_id);
  return found == groups_.end() ? nullptr : &found->second;
}

/// Returns by how many bytes the group may grow. A new group is also charged for its id.
std::size_t GroupMachine::budget_for(const std::string& group_id, const Group& group) const {
  const std::size_t budget = memory_.budget_for(group.charged_bytes);
  return group.charged_bytes > 0 ? budget : budget - std::min(budget, group_id.size());
}

void GroupMachine::finish_update(Groups::iterator at, GroupContext& context) {
  Group& group = at->second;
  // Do not downgrade within a transactional batch, because an abort would discard the group's
  // records with the offsets.
  if (group.consumer && context.step.producer_id == no_transaction &&
      group.consumer->should_downgrade(config_))
    group.make_classic(context);
  if (group.classic && group.classic->unused()) group.classic.reset();
  settle(at, context.wakes);
}

/// Updates the memory charge and the timer of a group that may have changed. Removes the group if
/// it is blank.
void GroupMachine::settle(Groups::iterator at, Time wakes) {
  auto& [id, group] = *at;
  const bool blank = group.is_blank();
  if (blank) wakes = no_deadline;
  if (wakes != group.wakes) {
    timers_.erase({std::exchange(group.wakes, wakes), id});
    if (wakes != no_deadline) timers_.emplace(wakes, id);
  }

  const std::size_t bytes = blank ? 0 : id.size() + group.bytes();
  memory_.resize(std::exchange(group.charged_bytes, bytes), bytes);
  if (blank) groups_.erase(at);
}

Result<> GroupMachine::replay(const coordinator::LoggedRecord& logged) {
  auto [key, value] = TRY(decode(logged));
  if (key.type != RecordType::offset) {
    replayed_.erase(key);
    // Leftovers of an earlier group of this id (see restore()) must not displace delivery state.
    if (value && key.type == RecordType::share_epoch) {
      replayed_.erase(Key{key.group, RecordType::classic_group});
      replayed_.erase(Key{key.group, RecordType::group_epoch});
    }
    if (value) replayed_.emplace(std::move(key), std::move(*value));
    return {};
  }

  const auto at = find_or_add(key.group);
  const TopicPartition partition{std::move(key.name), key.partition};
  if (value) {
    at->second.offsets.put(partition, std::get<OffsetValue>(std::move(*value)), logged.producer_id);
    if (logged.producer_id != no_transaction) transactions_.emplace(logged.producer_id, at->first);
  } else {
    at->second.offsets.erase(partition);
  }
  settle(at, no_deadline);
  return {};
}

void GroupMachine::replay_marker(std::int64_t producer_id, bool committed) {
  for (auto at = transactions_.lower_bound({producer_id, {}});
       at != transactions_.end() && at->first == producer_id;) {
    const auto group = groups_.find(at->second);
    ENSURE(group != groups_.end());
    at = transactions_.erase(at);
    group->second.offsets.end_transaction(producer_id, committed);
    settle(group, group->second.wakes);
  }
}

void GroupMachine::loaded(Step& step) {
  while (!replayed_.empty())
    with_group(step, replayed_.begin()->first.group,
               [&](Group& group, GroupContext& context) { restore(group, context); });
  next_expiry_ =
      after(step.now, std::chrono::milliseconds(config_.offsets_retention_check_interval_ms));
  metadata_changed(step);
}

// Rebuilds a group from its replayed records, and writes new tombstones for leftover records of a
// deleted group or member. A replica can have such records if it was offline for longer than the
// tombstone retention.
void GroupMachine::restore(Group& group, GroupContext& context) {
  const bool has_share_epoch = replayed_.contains({context.group_id, RecordType::share_epoch});
  while (!replayed_.empty() && replayed_.begin()->first.group == context.group_id) {
    const auto record = replayed_.extract(replayed_.begin());
    const Key& key = record.key();
    if (auto* classic = std::get_if<ClassicValue>(&record.mapped())) {
      group.classic = std::make_unique<ClassicGroup>(context, std::move(*classic));
      continue;
    }
    if (is_of_share_group(key.type)) {
      if (has_share_epoch && !group.share && !group.classic && !group.consumer)
        group.share = std::make_unique<ShareGroup>();
      if (!group.share || !group.share->restore(context, key, std::move(record.mapped())))
        context.step.write(encode({key, std::nullopt}));
      continue;
    }
    if (key.type == RecordType::group_epoch && !group.classic)
      group.consumer = std::make_unique<ConsumerGroup>();
    if (!group.consumer || !group.consumer->restore(context, key, std::move(record.mapped())))
      context.erase(key.type, key.name);
  }
}

Time GroupMachine::next_deadline() const {
  return std::min(next_slice_, timers_.empty() ? no_deadline : timers_.begin()->first);
}

void GroupMachine::tick(Step& step) {
  if (!timers_.empty() && timers_.begin()->first <= step.now) {
    const std::string group_id(timers_.begin()->second);
    step.caused_by(coordinator::StepCause::timer, group_id);
    with_group(step, group_id, [](Group& group, GroupContext& context) { group.tick(context); });
  } else if (next_slice_ <= step.now) {
    sweep(step);
  }
}

void GroupMachine::metadata_changed(Step& step) {
  // Start the next sweep at once if topics were removed, and otherwise at the next expiry check.
  if (!sweep_)
    next_slice_ = removals_as_of_ == step.image.removals_as_of() ? next_expiry_ : step.now;
}

void GroupMachine::sweep(Step& step) {
  constexpr std::size_t slice_bytes = 256 << 10;
  constexpr Duration rest = 20ms;

  if (!sweep_) {
    sweep_ = Sweep{{}, next_expiry_ <= step.now};
    removals_as_of_ = step.image.removals_as_of();
    if (sweep_->expires)
      next_expiry_ =
          after(step.now, std::chrono::milliseconds(config_.offsets_retention_check_interval_ms));
  }

  auto at = groups_.lower_bound(sweep_->next_group);
  for (std::size_t bytes = 0; at != groups_.end() && bytes < slice_bytes;) {
    bytes += at->second.charged_bytes;
    with_group(step, (at++)->first, [&](Group& group, GroupContext& context) {
      group.delete_offsets_of_deleted_topics(context, !has_swept_);
      if (sweep_->expires) group.expire(context);
    });
  }

  if (at == groups_.end()) {
    sweep_.reset();
    has_swept_ = true;
    return metadata_changed(step);
  }
  sweep_->next_group = at->first;
  next_slice_ = step.now + rest;
}

std::vector<std::string> GroupMachine::durable_state() const {
  std::vector<std::string> lines;
  for (const auto& [key, value] : replayed_) lines.push_back(to_string(Record{key, value}));
  for (const auto& [id, group] : groups_) {
    if (const auto value = group.classic ? group.classic->durable() : std::nullopt)
      lines.push_back(to_string(Record{{id, RecordType::classic_group}, *value}));
    if (group.share) {
      for (const Record& record : group.share->records(id)) lines.push_back(to_string(record));
    }
    if (group.consumer) {
      for (const Record& record : group.consumer->records(id)) lines.push_back(to_string(record));
    }

    for (const auto& [partition, entry] : group.offsets.entries()) {
      const Key key{id, RecordType::offset, partition.topic, partition.partition};
      if (entry.committed) lines.push_back(to_string(Record{key, *entry.committed}));
      for (const auto& [producer_id, value, superseded] : entry.pending) {
        lines.push_back(fmt::format("{} {} of producer {}", to_string(Record{key, value}),
                                    superseded ? "superseded" : "pending", producer_id));
      }
    }
  }
  return lines;
}

}  // namespace faultline::group
