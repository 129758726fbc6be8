#include "checkers/log/expiry.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "base/check.h"
#include "base/sort.h"

namespace faultline::checkers {

// A successful commit proves that its member was in the group. So was a member that has kept its
// generation since a rebalance. A rebalance alone proves no time: a paused member learns of it
// late.
OffsetExpiry::OffsetExpiry(const LogCheck& check) : check_(check) {
  if (!check.promises.offsets_retention) return;

  struct Member {
    const LogOperation* subscription = nullptr;
    std::int32_t generation = -1;
    Time since{};
    std::optional<std::size_t> presence{};
  };
  using MemberId = std::pair<std::uint32_t, std::int32_t>;
  std::map<MemberId, Member> members;
  std::map<MemberId, std::set<PartitionIndex>> unconfirmed_of;
  for (const LogOperation& operation : check.history.operations) {
    const OperationDetails& details = check.history.details_of(operation);
    if (details.group == 0 || operation.outcome != Outcome::ok) continue;
    Group& group = groups_[details.group];
    Member& member = members[{details.group, operation.process}];
    std::set<PartitionIndex>& unconfirmed = unconfirmed_of[{details.group, operation.process}];
    update_unconfirmed(member.subscription, operation, unconfirmed);

    if (operation.kind == OperationKind::subscribe) {
      member = {.subscription = &operation};
      if (operation.record_count > 0) group.subscriptions.push_back(&operation);
    }
    const bool commits = operation.kind == OperationKind::commit && details.generation >= 0;
    const bool begins_anew = commits && details.generation != member.generation;
    if (operation.kind == OperationKind::rebalance || begins_anew)
      member = {member.subscription, details.generation, operation.completed};
    if (!commits || member.subscription == nullptr) continue;

    if (!member.presence) {
      member.presence = group.presences.size();
      group.presences.push_back(
          {member.since, operation.invoked, member.subscription, unconfirmed});
    }
    group.presences[*member.presence].until = operation.invoked;
  }

  for (auto& [index, group] : groups_) sort_range(group.presences, {}, &Presence::from);
}

// `subscription` is the member's last one before `operation`, if any. An empty one ends a
// membership, and the request that begins the next states all of its topics.
void OffsetExpiry::update_unconfirmed(const LogOperation* subscription,
                                      const LogOperation& operation,
                                      std::set<PartitionIndex>& unconfirmed) const {
  const bool subscribes = operation.kind == OperationKind::subscribe;
  if (subscribes && (subscription == nullptr || subscription->record_count == 0))
    return unconfirmed.clear();
  for (const LogRecord& record : check_.history.records_of(operation)) {
    if (subscribes && !lists(*subscription, record.partition)) unconfirmed.insert(record.partition);
    if (operation.kind == OperationKind::rebalance) unconfirmed.erase(record.partition);
  }
}

bool OffsetExpiry::lists(const LogOperation& subscription, PartitionIndex partition) const {
  return std::ranges::contains(check_.history.records_of(subscription), partition,
                               &LogRecord::partition);
}

bool OffsetExpiry::is_possible(std::uint32_t group, PartitionIndex partition, Time committed,
                               Time now) const {
  const auto known = groups_.find(group);
  if (known == groups_.end()) return false;
  const Duration retention = *check_.promises.offsets_retention;
  const Time due = after(committed, retention);

  const bool needs_empty_group =
      !check_.promises.has_member_epochs(check_.history.groups[group]) &&
      std::ranges::all_of(known->second.subscriptions,
                          [&](const LogOperation* one) { return lists(*one, partition); });
  const Duration absence = needs_empty_group ? retention : Duration{};

  Time absent_since = committed;
  const auto may_expire_until = [&](Time end) {
    return end >= due && end > absent_since && end - absent_since >= absence;
  };
  for (const Presence& presence : known->second.presences) {
    if (presence.from > now) break;
    if (!lists(*presence.subscription, partition) || presence.unconfirmed.contains(partition))
      continue;
    if (may_expire_until(presence.from)) return true;
    absent_since = std::max(absent_since, presence.until);
  }
  return may_expire_until(now);
}

std::vector<ExplainedReset> explained_resets(const LogCheck& check) {
  std::vector<ExplainedReset> explained;
  if (check.promises.resets.empty()) return explained;
  const LogHistory& history = check.history;
  const OffsetExpiry expiry(check);

  // The successful commits for each group and partition, in order of invocation.
  struct Commit {
    const LogOperation* operation;
    std::int64_t offset;
  };
  std::map<std::pair<std::string, PartitionIndex>, std::vector<Commit>> commits;
  for (const LogOperation& one : history.operations) {
    if (one.kind != OperationKind::commit || one.outcome != Outcome::ok) continue;
    const std::string& group = history.groups[history.details_of(one).group];
    for (const LogRecord& record : history.records_of(one))
      commits[{group, record.partition}].push_back({&one, record.offset});
  }

  for (const ResetToEnd& reset : check.promises.resets) {
    ENSURE(reset.partition.value() < check.required_from.size());
    if (reset.from != no_offset) {
      if (reset.from < check.required_from[reset.partition.value()]) explained.push_back({reset});
      continue;
    }

    const Commit* last = nullptr;
    for (const Commit& commit : commits[{reset.group, reset.partition}]) {
      if (commit.operation->completed < reset.at) last = &commit;
    }
    if (last == nullptr) {
      explained.push_back({reset});
    } else if (expiry.is_possible(history.details_of(*last->operation).group, reset.partition,
                                  last->operation->invoked, reset.at)) {
      explained.push_back({reset, true});
      explained.back().from = last->offset;
    }
  }
  return explained;
}

// An offset has been written when any operation reports it or a higher one.
ProducerExpiry::ProducerExpiry(const LogCheck& check) : check_(check) {
  if (!check.promises.producer_expiration) return;
  const LogModel& model = check.model;

  written_by_.assign(model.by_index.size(), no_deadline);
  for (const LogOperation& operation : check.history.operations) {
    if (!has_values(operation.kind) || operation.completion_index == no_event) continue;
    for (std::uint32_t r = 0; r < operation.record_count; ++r) {
      const std::uint32_t row = model.offset_rows[operation.first_record + r];
      if (row == no_row) continue;
      const LogModel::Offset& offset = model.offsets[row];
      Time& written = written_by_[model.partition_base[offset.partition] + offset.index];
      written = std::min(written, operation.completed);
    }
  }

  for (std::uint32_t p = 0; p < check.history.partitions.size(); ++p) {
    for (std::uint32_t at = model.partition_base[p + 1]; at > model.partition_base[p] + 1; --at)
      written_by_[at - 2] = std::min(written_by_[at - 2], written_by_[at - 1]);
  }
}

const LogOperation* ProducerExpiry::sender_of(const LogModel::Offset& offset) const {
  const std::uint32_t writer = check_.model.values[offset.value_row].writer;
  return writer == no_row ? nullptr : &check_.history.operations[writer];
}

bool ProducerExpiry::is_possible_between(std::uint32_t first, std::uint32_t last) const {
  if (written_by_.empty()) return false;
  const LogModel::Offset& from = check_.model.offsets[first];
  const LogModel::Offset& to = check_.model.offsets[last];
  ENSURE(from.partition == to.partition);
  const LogOperation* const own = sender_of(from);
  if (own == nullptr) return false;

  // Each append of the producer begins its idle time anew.
  Time idle_since = own->invoked;
  for (std::uint32_t index = from.index + 1; index <= to.index; ++index) {
    const LogOperation* const send = sender_of(check_.model.at_index(from.partition, index));
    if (index < to.index && (send == nullptr || send->process != own->process)) continue;
    const Time written = written_by_[check_.model.partition_base[from.partition] + index];
    if (written >= after(idle_since, *check_.promises.producer_expiration)) return true;
    if (send != nullptr) idle_since = std::max(idle_since, send->invoked);
  }
  return false;
}

bool ProducerExpiry::is_possible_around(std::uint32_t first, std::uint32_t last) const {
  if (written_by_.empty()) return false;
  const LogModel& model = check_.model;
  const LogModel::Offset& from = model.offsets[first];
  const LogOperation* const own = sender_of(from);
  if (own == nullptr) return false;

  // The records of one send share their time, so the search goes on to an earlier send.
  for (std::uint32_t index = from.index; index-- > 0;) {
    const LogOperation* const send = sender_of(model.at_index(from.partition, index));
    if (send != nullptr && send != own && send->process == own->process)
      return is_possible_between(model.by_index[model.partition_base[from.partition] + index],
                                 last);
  }
  return is_possible_between(first, last);
}

}  // namespace faultline::checkers
