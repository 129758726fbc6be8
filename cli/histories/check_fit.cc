#include "cli/histories/check_fit.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <vector>

#include "checkers/isolation/check_transactions.h"
#include "checkers/log/check_log.h"
#include "checkers/rule_needs.h"
#include "checkers/rules.h"

namespace faultline::cli {
namespace {

std::vector<std::string> anomalies_of(const formats::Workload& workload) {
  const formats::WorkloadKind kind = workload.kind;
  if (kind == formats::WorkloadKind::messaging) return messaging::anomalies_of(workload.checker);
  if (kind != formats::WorkloadKind::log && kind != formats::WorkloadKind::model)
    return transactions::all_anomalies();
  std::vector<std::string> names{std::string(checkers::anomaly::not_linearizable)};
  if (kind == formats::WorkloadKind::model) return names;
  for (const checkers::Rule& rule : checkers::all_rules()) {
    // Only the history of a run has share groups.
    if (rule.checker == "log" && need_of(rule) != checkers::RuleNeed::share_group)
      names.emplace_back(rule.anomaly);
  }
  for (const std::string& cycle : checkers::cycles_normal_with_writes()) names.push_back(cycle);
  return names;
}

bool starts_empty(const formats::Workload& workload) {
  if (workload.kind == formats::WorkloadKind::model) return !has_initial_values(workload.model);
  if (workload.kind == formats::WorkloadKind::messaging)
    return workload.checker != messaging::Checker::bank;
  return workload.kind != formats::WorkloadKind::rw_register;
}

}  // namespace

Result<> check_options_of_kinds(const FileTask& task, bool is_log, bool has_transactions) {
  if (!is_log && !task.promises.texts.empty())
    return Error(Errc::invalid_argument,
                 "--guarantee applies to logs, and this history is not a log");
  if (!is_log &&
      (task.required.every_partition_polled || task.required.every_partition_read_to_end))
    return Error(Errc::invalid_argument,
                 "--require every-partition-... applies to logs, and this history is not a log");
  if (!has_transactions && task.is_level_given)
    return Error(Errc::invalid_argument,
                 "--consistency applies to --elle-list-append and --elle-register, and this "
                 "history has another checker");
  return {};
}

Result<> check_fit(const FileTask& task, const formats::Workload& workload) {
  using formats::WorkloadKind;
  TRY(check_options_of_kinds(
      task, workload.kind == WorkloadKind::log,
      workload.kind == WorkloadKind::list_append || workload.kind == WorkloadKind::rw_register));
  if (task.initial && starts_empty(workload)) {
    return Error(
        Errc::invalid_argument,
        fmt::format(
            "--initial applies to registers, kv and banks, but this history is checked as {}",
            to_string(workload)));
  }

  const std::vector<std::string> known = anomalies_of(workload);
  for (const std::string& name : task.tolerated) {
    if (std::ranges::find(known, name) != known.end()) continue;
    return Error(Errc::invalid_argument,
                 fmt::format("--tolerate {}: not an anomaly of {}, which has {}", name,
                             to_string(workload), fmt::join(known, ", ")));
  }
  return {};
}

}  // namespace faultline::cli
