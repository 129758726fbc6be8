#include "harness/run/result.h"

#include <algorithm>

#include "checkers/clients/history_file.h"
#include "checkers/formats/history_jsonl.h"
#include "checkers/rules.h"
#include "harness/run/operation_events.h"

namespace faultline::harness {

std::string metrics_text(const std::vector<Metric>& metrics) {
  std::string text;
  for (const Metric& metric : metrics)
    text += (text.empty() ? "" : ", ") + std::to_string(metric.count) + " " + metric.noun;
  return text;
}

const Exemption* find_exemption(const std::vector<Exemption>& exemptions, Exemption::Kind kind) {
  const auto found = std::ranges::find(exemptions, kind, &Exemption::kind);
  return found == exemptions.end() ? nullptr : &*found;
}

std::vector<checkers::Finding> RunResult::tolerated_losses() const {
  std::vector<checkers::Finding> losses;
  for (const checkers::Finding& finding : log.findings) {
    if (!finding.failure && checkers::is_loss(finding.anomaly)) losses.push_back(finding);
  }
  return losses;
}

std::string RunResult::history_text() const {
  if (has_client_history()) return checkers::history_file_text(client_history());
  if (is_log) return formats::write_history(history);
  if (operations.empty()) return {};

  RunResult described;
  described.operations = operations;
  described.history.faults = fault_times;
  add_described_operations(described);
  return described.history_text();
}

const Exemption* RunResult::unchecked_clients() const {
  if (outcome != Outcome::valid ||
      std::ranges::contains(sampled.tolerate, checkers::anomaly::clients_not_checked))
    return nullptr;
  const Exemption* stated = find_exemption(exemptions, Exemption::Kind::clients_unchecked);
  return stated != nullptr ? stated
                           : find_exemption(exemptions, Exemption::Kind::beyond_fault_model);
}

RunResult::Outcome worst_of(const std::vector<checkers::Finding>& findings) {
  using checkers::Severity;
  const auto any = [&](Severity severity) {
    return std::ranges::any_of(findings, [&](const auto& one) {
      return checkers::rule_of(one.anomaly).severity == severity;
    });
  };
  if (any(Severity::safety)) return RunResult::Outcome::safety;
  if (any(Severity::internal)) return RunResult::Outcome::internal;
  if (any(Severity::liveness)) return RunResult::Outcome::liveness;
  if (any(Severity::unknown)) return RunResult::Outcome::unknown;
  return any(Severity::vacuous) ? RunResult::Outcome::vacuous : RunResult::Outcome::valid;
}

void RunResult::add_failure(checkers::Finding finding) {
  const auto rank_of = [](const auto& one) { return checkers::rank_of(one.anomaly); };
  auto count = std::ranges::lower_bound(counts, rank_of(finding), {}, rank_of);
  if (count == counts.end() || count->anomaly != finding.anomaly)
    count = counts.insert(count, {finding.anomaly});
  ++count->count;

  const auto place = std::ranges::upper_bound(findings, rank_of(finding), {}, rank_of);
  findings.insert(place, std::move(finding));
  outcome = worst_of(findings);
}

std::uint64_t RunResult::metric(std::string_view id) const {
  const auto found = std::ranges::find(metrics, id, &Metric::id);
  return found == metrics.end() ? 0 : found->count;
}

std::string_view to_string(RunResult::Outcome outcome) {
  switch (outcome) {
    case RunResult::Outcome::valid: return "valid";
    case RunResult::Outcome::safety: return "safety violated";
    case RunResult::Outcome::liveness: return "liveness violated";
    case RunResult::Outcome::internal: return "internal error";
    case RunResult::Outcome::vacuous: return "tested nothing";
    case RunResult::Outcome::unknown: return "no verdict";
  }
  return "?";
}

std::string_view outcome_word(RunResult::Outcome outcome,
                              const std::vector<checkers::AnomalyCount>& counts) {
  const auto is_stuck = [](const checkers::AnomalyCount& count) {
    return count.failure && count.anomaly != checkers::anomaly::bound_exceeded &&
           count.anomaly != checkers::anomaly::slow_produce &&
           checkers::rule_of(count.anomaly).severity == checkers::Severity::liveness;
  };
  const bool is_slow =
      outcome == RunResult::Outcome::liveness && std::ranges::none_of(counts, is_stuck);
  return is_slow ? "bound exceeded" : to_string(outcome);
}

}  // namespace faultline::harness
