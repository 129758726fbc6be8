#include "harness/run/result.h"

#include <algorithm>

#include "checkers/rules.h"

namespace faultline::harness {

std::string metrics_text(const std::vector<Metric>& metrics) {
  std::string text;
  for (const Metric& metric : metrics)
    text += (text.empty() ? "" : ", ") + std::to_string(metric.count) + " " + metric.noun;
  return text;
}

std::vector<checkers::Finding> RunResult::tolerated_losses() const {
  std::vector<checkers::Finding> losses;
  for (const checkers::Finding& finding : log.findings) {
    if (!finding.failure && checkers::is_loss(finding.anomaly)) losses.push_back(finding);
  }
  return losses;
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

}  // namespace faultline::harness
