#include "checkers/shares/check_shares.h"

#include "checkers/log/log_rules.h"
#include "checkers/shares/queue_rules.h"

namespace faultline::checkers {
namespace shares {
namespace {

// The last record of a key survives compaction, unless it is a tombstone.
void find_survivors(const LogHistory& history, const RetentionPolicy& policy, QueueLog& log) {
  std::map<std::int64_t, RecordAttributes> sent;  // By value. A poll need not repeat the keys.
  std::map<std::int64_t, LogRecord> last_of_key;
  for (const LogOperation& operation : history.operations) {
    for (auto [r, end] = history.sent_range(operation); r < end; ++r) {
      if (history.records[r].partition == policy.partition)
        sent[history.records[r].value] = history.attributes_of(r);
    }
    if (!operation.final_read || operation.outcome != Outcome::ok) continue;
    for (const LogRecord& record : history.polled_by(operation)) {
      if (record.partition == policy.partition) last_of_key[sent[record.value].key] = record;
    }
  }

  for (const auto& [key, record] : last_of_key) {
    const bool is_in_log = record.offset >= log.start && record.offset < log.read_below;
    if (is_in_log && !sent[record.value].tombstone) log.survivors.insert(record.offset);
  }
}

std::vector<QueueLog> queue_logs(const LogHistory& history, const LogModel& model,
                                 const LogPromises& promises) {
  std::vector<QueueLog> logs;
  for (const std::int64_t kept_from : required_offsets(history, promises)) {
    const std::uint32_t read = model.overview.partitions[logs.size()].final_read;
    logs.push_back({.kept_from = kept_from});
    if (read != no_row) logs.back().read_below = history.operations[read].end_offset;
  }
  for (const RetentionPolicy& policy : promises.retention) {
    QueueLog& log = logs[policy.partition.value()];
    log.start = policy.log_start;
    log.is_compacted = policy.compact;
    if (policy.compact) find_survivors(history, policy, log);
  }

  for (const LogModel::Value& value : model.values) {
    if (value.writer == no_row) continue;
    QueueLog& log = logs[value.partition];
    log.by_value.emplace(value.value, &value);
    const LogOperation& writer = history.operations[value.writer];
    if (writer.kind != OperationKind::txn) continue;
    log.has_transactions = true;
    if (writer.outcome != Outcome::ok) log.may_have_open_transactions = true;
  }
  for (const std::uint32_t row : model.by_index) {
    const LogModel::Offset& known = model.offsets[row];
    logs[known.partition].by_offset.emplace(known.offset, &model.values[known.value_row]);
  }
  return logs;
}

// Returns what the group has not done although a verdict needs it, or an empty string.
std::string_view too_little(const ShareGroupHistory& group, const ShareTotals& before,
                            const ShareTotals& after) {
  if (after.deliveries == before.deliveries) return "no record was delivered";
  if (after.acknowledgements == before.acknowledgements) return "no acknowledgement has succeeded";
  const bool has_checked_locks =
      !std::ranges::all_of(group.partitions, &ShareSubscription::may_lose_records);
  if (has_checked_locks && after.deliveries_of_known_leader == before.deliveries_of_known_leader)
    return "no delivery has a known leader epoch, so locks were not checked";
  return {};
}

// Returns what the group's history leaves open although a verdict needs it, or an empty string.
std::string_view left_open(const ShareHistory& history, const ShareGroupHistory& group) {
  if (!group.drained_at) return "the drain did not finish, so records may be lost";
  if (group.lock_duration <= Duration{} || history.timer_percent <= 0)
    return "the duration of locks is unknown, so they were not checked";

  for (const ShareRequest& request : group.requests) {
    for (const SharePart& part : request.parts) {
      if (!part.delivered.empty() &&
          std::ranges::count(group.partitions, part.partition, &ShareSubscription::partition) == 0)
        return "records were delivered from a partition that the group does not list";
    }
  }
  return {};
}

}  // namespace

const LogOperation* QueueCheck::writer_of(std::int64_t offset) const {
  const auto known = log.by_offset.find(offset);
  if (known == log.by_offset.end() || known->second->writer == no_row) return nullptr;
  return &history.operations[known->second->writer];
}

Time QueueCheck::born(std::int64_t offset) const {
  const LogOperation* writer = writer_of(offset);
  return writer == nullptr ? Time::min() : writer->invoked;
}

void QueueCheck::count_dropped() const {
  // A history shows that its group has no dead-letter topic only by a drain that has read none.
  const bool may_have_letter =
      !group.has_all_dead_letters && (group.promises_dead_letters || !group.drained_at);
  ++(may_have_letter ? dropped.unknown : dropped.lost);
}

void QueueCheck::report(std::string_view rule, std::string_view variant, std::int64_t offset,
                        Time at, const Sentence& what) const {
  found.add(rule, [&] {
    return Finding{
        .subject = history.subject(subscription.partition),
        .sentence = say("offset {} of {} in share group {} {}", part::Offset{offset},
                        history.partition_name(subscription.partition), group.name, what),
        .seen = Sighting{std::min(at, std::max(born(offset), Time{})), at},
        .record = offset,
        .variant = std::string(variant),
        .also_about = {{"group", group.name}}};
  });
}

}  // namespace shares

Verdict check_shares(const LogHistory& history, const LogPromises& promises) {
  Verdict verdict;
  if (history.shares.groups.empty()) return verdict;
  const LogModel log_model = build_log_model(history);
  if (log_model.flaw) {
    verdict.outcome = Verdict::Outcome::unknown;
    verdict.reason = "share groups cannot be checked without a log";
    return verdict;
  }

  std::vector<std::string> tolerated = promises.tolerated;
  if (!promises.forbids_exhaustion) tolerated.emplace_back(anomaly::share_exhausted);
  FindingList found(tolerated, promises.findings_per_anomaly);
  const std::vector<shares::QueueLog> logs = shares::queue_logs(history, log_model, promises);
  const shares::FaultDelays delays(history);

  for (const ShareGroupHistory& group : history.shares.groups) {
    const ShareTotals before = verdict.shares;
    const bool counts_expired = std::ranges::count(promises.at_least_once_groups, group.name) > 0;
    std::uint64_t expired = 0;
    for (const ShareSubscription& subscription : group.partitions) {
      ENSURE(subscription.partition.value() < logs.size());
      const shares::QueueModel model(history.shares, group, subscription.partition, delays);
      const shares::QueueLog& log = logs[subscription.partition.value()];
      const shares::QueueCheck check{.history = history,
                                     .group = group,
                                     .subscription = subscription,
                                     .delays = delays,
                                     .model = model,
                                     .log = log,
                                     .found = found,
                                     .totals = verdict.shares,
                                     .expired = counts_expired ? &expired : nullptr,
                                     .dropped = verdict.impact.by_share_groups};
      check_delivered_records(check);
      if (subscription.may_lose_records) {
        check_lossy_log(check);
        continue;
      }
      check_holds(check);
      check_fates(check);
    }
    if (counts_expired)
      verdict.impact.by_groups += {verdict.shares.records - before.records + expired, expired};

    const std::string_view lack = shares::too_little(group, before, verdict.shares);
    const std::string_view gap = shares::left_open(history.shares, group);
    const std::string_view doubt = lack.empty() ? gap : lack;
    if (doubt.empty()) continue;
    verdict.has_tested_too_little =
        gap.empty() && (verdict.reason.empty() || verdict.has_tested_too_little);
    if (!verdict.reason.empty()) verdict.reason += "; ";
    verdict.reason += "in share group " + group.name + ", " + std::string(doubt);
    verdict.outcome = Verdict::Outcome::unknown;
  }

  if (found.has_failure()) verdict.outcome = Verdict::Outcome::invalid;
  std::move(found).into(verdict);
  return verdict;
}

std::vector<Examined> examined_in(const ShareTotals& totals) {
  using namespace anomaly;
  return {examined({"deliveries to share groups", {share_bad_delivery, share_delivery_count}},
                   totals.deliveries),
          examined({"deliveries with a known leader epoch", {share_double_hold}},
                   totals.deliveries_of_known_leader),
          examined({"acknowledgements in share groups", {share_redelivered, share_bad_ack}},
                   totals.acknowledgements),
          examined({"records that share groups had to finish",
                    {share_lost, share_stuck, share_exhausted}},
                   totals.records),
          examined({"start offsets of share groups", {share_start_offset}}, totals.start_offsets),
          examined({"dead letters", {share_dead_letter}},
                   totals.dead_letters + totals.missing_dead_letters)};
}

}  // namespace faultline::checkers
