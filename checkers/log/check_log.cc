#include "checkers/log/check_log.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <limits>

#include "base/check.h"
#include "checkers/log/log_rules.h"

namespace faultline::checkers {

namespace {

constexpr std::array<LogRule, 17> all_log_rules{check_contents,         check_order,
                                                find_reordered_keys,    find_stale_reads,
                                                find_write_stalls,      find_slow_produce,
                                                find_split_ownership,   find_unowned_partitions,
                                                find_bad_commits,       find_processing_errors,
                                                find_sequence_errors,   find_torn_transactions,
                                                find_reads_beyond_lso,  find_early_deletions,
                                                find_compaction_errors, find_cycles,
                                                check_linearizability};

}  // namespace

LogPromises LogPromises::idempotent() {
  LogPromises promises;
  std::erase(promises.tolerated, std::string(anomaly::duplicate));
  return promises;
}

bool LogPromises::has_member_epochs(const std::string& group) const {
  return std::ranges::count(member_epoch_groups, group) > 0;
}

std::vector<std::int64_t> required_offsets(const LogHistory& history, const LogPromises& promises) {
  std::vector<std::int64_t> bounds(history.partitions.size(), 0);
  for (const RetentionPolicy& policy : promises.retention) {
    ENSURE(policy.partition.value() < bounds.size());
    std::int64_t& bound = bounds[policy.partition.value()];
    bound = policy.compact ? std::numeric_limits<std::int64_t>::max()
                           : std::max(bound, policy.log_start);
  }
  return bounds;
}

std::vector<std::int64_t> offsets_required_by_read(const LogHistory& history,
                                                   LogPromises promises) {
  std::erase_if(promises.retention, [](const auto& policy) { return policy.after_final_read; });
  return required_offsets(history, promises);
}

Verdict check_run_log(const LogHistory& history, const LogPromises& promises) {
  return check_run_log(history, promises, all_log_rules);
}

Verdict check_run_log(const LogHistory& recorded, const LogPromises& promises,
                      std::span<const LogRule> rules) {
  std::vector<std::string> tolerated = promises.tolerated;
  tolerated.emplace_back(anomaly::lost_beyond_bound);
  FindingList found(tolerated, promises.findings_per_anomaly);
  std::optional<LogHistory> committed;
  if (!promises.read_uncommitted_processes.empty())
    committed = without_aborted_reads(recorded, promises, found);
  const LogHistory& history = committed ? *committed : recorded;

  const LogModel model = build_log_model(history);
  Verdict verdict;
  verdict.vacuity = measure_vacuity(history, model);
  if (model.flaw) {
    if (rules.empty()) return verdict;
    verdict.outcome = Verdict::Outcome::unknown;
    verdict.reason = *model.flaw;
    return verdict;
  }

  const std::vector<std::int64_t> required_from = required_offsets(history, promises);
  std::vector<std::string> doubts;
  std::vector<bool> lost(model.values.size(), false);
  const LogCheck check{history, model,   promises, required_from, found,
                       doubts,  nullptr, &lost,    &verdict.lost};

  for (const LogRule rule : rules) rule(check);
  verdict.impact = count_impact(check);
  verdict.impact.by_groups = check_deliveries(check);
  if (rules.empty()) return verdict;
  if (promises.real_time) verdict.linearizability = check_real_time_order(check);

  if (found.has_failure()) {
    verdict.outcome = Verdict::Outcome::invalid;
  } else if (!doubts.empty()) {
    verdict.outcome = Verdict::Outcome::unknown;
  }
  verdict.reason = fmt::format("{}", fmt::join(doubts, "; "));
  std::move(found).into(verdict);
  return verdict;
}

}  // namespace faultline::checkers
